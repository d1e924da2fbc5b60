// Records the list of an environment's secrets, a secret that a file owns, one that it has lost, and an undo.
// test/released/README.md describes the files.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "../../test/e2e/server-process.ts";
import { installedCommands, packFolder, startInstalled } from "./installed.ts";

const prod = ["--app=shop", "--env=prod"];

export async function recordSecrets({
  installed,
  folder,
  scratch,
}: Record<"installed" | "folder" | "scratch", string>): Promise<void> {
  await using server = await startInstalled(installed, await freePorts(2));
  const { quorate } = installedCommands(installed, server, scratch);
  const apply = (name: string, text: string, ...flags: string[]): Promise<string> => {
    writeFileSync(join(scratch, name), text);
    return quorate("apply", name, ...prod, ...flags);
  };
  await quorate("app", "create", "shop", "--env=prod");
  await apply("prod.yaml", "pool: 20");
  // No name looks secret, so only the list says that they are.
  await apply("secrets.yaml", "licence: first\npager: leaked", "--only-secrets");
  await quorate("set", "pager=rotated", "door=4711", "--secret=door", ...prod);
  await quorate("ctl", "del", "secrets/shop/prod/door");
  const applied = await apply("prod.yaml", "pool: 90", "--json");
  const { revision } = JSON.parse(applied) as { revision: number };
  await quorate("undo", String(revision), "--reason=Too many connections", ...prod);
  await server.end("SIGTERM");
  packFolder(server.dataDirectory, join(folder, "secrets.tar.gz"));
}
