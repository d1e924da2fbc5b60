// Creates data directories and snapshots of both servers, for the etcdutl tests.
import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { etcdctl } from "../command.ts";
import { write } from "../handover.ts";
import { type Kind, ServerProcess } from "../server-process.ts";

/** Saves `KIND.db`, a snapshot, and `KIND`, the data directory of the stopped member, in `folder`. */
export async function makeSamples(
  kind: Kind,
  folder: string,
  { operations = 400, kept = 60 } = {},
): Promise<void> {
  await using server = await ServerProcess.start({ kind });
  await write(
    server.endpoint,
    `-operations=${operations}`,
    `-compact-every=${(3 * operations) / 8}`,
    `-history=${kept}`,
  );
  const saved = await etcdctl(server.endpoint, ["snapshot", "save", join(folder, `${kind}.db`)]);
  assert.equal(saved.code, 0, saved.stderr);
  await server.end("SIGTERM");
  cpSync(server.dataDirectory, join(folder, kind), { recursive: true });
}
