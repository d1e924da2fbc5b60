// Records a data directory with a decision and an open change request.
// test/released/README.md describes the files.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { longTimeouts } from "../../test/e2e/command.ts";
import { freePorts } from "../../test/e2e/server-process.ts";
import { output, packFolder, startInstalled } from "./installed.ts";

export async function recordRequests({
  installed,
  folder,
}: Record<"installed" | "folder", string>): Promise<void> {
  await using server = await startInstalled(installed, await freePorts(2));
  const at = [`--endpoints=${server.endpoint}`, ...longTimeouts];
  const quorate = (...args: string[]): string =>
    output(join(installed, "bin/quorate"), [...args, ...at]);
  quorate("ctl", "put", "staging/pool", "10");
  quorate("promote", "staging/", "prod/", "pool", "--reason=the first release");
  quorate("ctl", "put", "staging/pool", "20");
  quorate("promote", "staging/", "prod/", "pool", "--reason=more load", "--request");
  writeFileSync(join(folder, "requests.history"), quorate("history", "prod/pool", "--reasons"));
  await server.end("SIGTERM");
  packFolder(server.dataDirectory, join(folder, "requests.tar.gz"));
}
