// Records a data directory with auth on, and the authors that the release reports for it.
// test/released/README.md describes the files.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { longTimeouts } from "../../test/e2e/command.ts";
import { freePorts } from "../../test/e2e/server-process.ts";
import { output, packFolder, startInstalled } from "./installed.ts";

export async function recordAuthors({
  installed,
  folder,
}: Record<"installed" | "folder", string>): Promise<void> {
  await using server = await startInstalled(installed, await freePorts(2));
  const at = [`--endpoints=${server.endpoint}`, ...longTimeouts];
  const ctl = (...args: string[]): string =>
    output(join(installed, "bin/etcdctl"), [...at, ...args]);
  ctl("put", "key", "without auth");
  for (const user of ["root", "ann"]) {
    ctl("user", "add", `${user}:pw`);
    ctl("user", "grant-role", user, "root");
  }
  ctl("auth", "enable");
  ctl("--user=ann:pw", "put", "key", "in the first run");
  // The record begins a new run at each start.
  await server.end("SIGTERM");
  await server.restart();
  ctl("--user=root:pw", "put", "key", "in the second run");
  const lease = ctl("--user=ann:pw", "lease", "grant", "600").split(" ")[1]!;
  ctl("--user=ann:pw", "put", "key", "leased", `--lease=${lease}`);
  ctl("--user=root:pw", "lease", "revoke", lease);
  const history = ["history", "key", "--show-secrets", "--user=ann:pw", ...at];
  writeFileSync(join(folder, "authors.history"), output(join(installed, "bin/quorate"), history));
  await server.end("SIGTERM");
  packFolder(server.dataDirectory, join(folder, "authors.tar.gz"));
}
