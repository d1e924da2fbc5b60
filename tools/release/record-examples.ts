// Records the examples of the client's manual, which the next release must still run.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { examplesOf } from "../../test/client/page-examples.ts";

/** The page in docs/ that each file of examples comes from. */
const pages = {
  "client.txt": "client.md",
  "reference-client.txt": "reference/client.md",
  "from-etcd3.txt": "reference/from-etcd3.md",
};

/** Replaces the previous release's examples in `folder`, and empties their list of intended breaks. */
export function recordExamples(installed: string, folder: string): void {
  for (const [file, page] of Object.entries(pages)) {
    const examples = examplesOf(readFileSync(join(installed, "docs", page), "utf8"));
    writeFileSync(join(folder, file), `${examples.join("\n\n")}\n`);
  }
  writeFileSync(join(folder, "breaks.json"), "[]\n");
}
