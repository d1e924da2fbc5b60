// Records what `apply` has written, hotfixes on top of it, and a reader of events that has stopped before them.
// test/released/README.md describes the files.
import assert from "node:assert/strict";
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "../../test/e2e/server-process.ts";
import { connectInstalled, installedCommands, packFolder, startInstalled } from "./installed.ts";

const prod = ["--app=shop", "--env=prod"];
const staging = ["--app=shop", "--env=staging"];
const prodText = 'db: { pool: 20 }\nhosts: [a, b]\nzip: "01234"\ndebug: False\n';

/** So many names make the record large enough to be compressed. */
const limitsWith = (first: number): string =>
  JSON.stringify({
    ...Object.fromEntries(Array.from({ length: 1000 }, (_, at) => [`limit${at}`, 1])),
    limit0: first,
  });

export async function recordPipeline({
  installed,
  folder,
  scratch,
}: Record<"installed" | "folder" | "scratch", string>): Promise<void> {
  await using server = await startInstalled(installed, await freePorts(2));
  await using etcd = await connectInstalled(installed, server);
  const { quorate, request } = installedCommands(installed, server);
  const file = (name: string, text: string): string => {
    writeFileSync(join(scratch, name), text);
    return join(scratch, name);
  };
  await quorate("app", "create", "shop", "--env=staging,prod");
  await quorate("apply", file("staging.json", limitsWith(1)), ...staging);
  const record = await etcd.get("_quorate/decisions/shop/staging/~applied");
  assert.equal(record?.bytes[0], 0x1f, "the record is compressed");
  await quorate("apply", file("prod.yaml", prodText), ...prod);
  const state = join(scratch, "events.state");
  const events = (): Promise<string> => quorate("events", "--app=shop", `--state=${state}`);
  await events();
  copyFileSync(state, join(folder, "events.state"));
  await quorate("set", "db/pool=60", "--reason=Incident 42", ...prod);
  await quorate("set", "limit0=7", ...staging);
  // The file now has the hotfix, so this request changes only the record.
  await request("apply", file("staging.json", limitsWith(7)), ...staging);
  writeFileSync(join(folder, "events.ndjson"), await events());
  await server.end("SIGTERM");
  packFolder(server.dataDirectory, join(folder, "pipeline.tar.gz"));
}
