import { shownJson } from "../../../base/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { withEtcd } from "../cluster.ts";
import { revisionOf } from "../moments.ts";
import { exportedPair, type ExportedPair } from "../../../operations/transfer/index.ts";

export const exportKeys = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const [prefix = ""] = call.arguments;
    const lineOf = await writerOf(call.flags.string("format").toLowerCase());
    const revision = await revisionOf(call, etcd, "at");
    for await (const { pairs } of etcd.list({ prefix }, { revision }).pages()) {
      const lines = pairs.map(({ keyBytes, bytes }) => lineOf(exportedPair(keyBytes, bytes)));
      call.out(lines.join(""));
    }
  });

async function writerOf(format: string): Promise<(pair: ExportedPair) => string> {
  if (format === "ndjson") return (pair) => `${shownJson(pair)}\n`;
  if (format !== "yaml") throw new ExitError(128, `--format takes ndjson or yaml, not ${format}`);
  const { stringify } = await import("yaml");
  // A list, item by item: the file may be larger than memory.
  return (pair) =>
    needsQuotes.test(pair.key) || needsQuotes.test(pair.value)
      ? `- ${shownJson(pair)}\n`
      : stringify([pair], { lineWidth: 0 });
}

/** Characters that a terminal acts on, and white space that an editor may change. JSON is YAML, too. */
const needsQuotes = /(?!\n)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\ufffe\uffff]|^\s| $| \n|\n\n$/u;
