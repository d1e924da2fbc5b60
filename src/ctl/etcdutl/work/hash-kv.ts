import { nodeDisk } from "../../../io/host/node/index.ts";
import { hashFile } from "../../../offline/inspect/index.ts";
import type { Call } from "../../command-line/index.ts";
import { exitOnFailure } from "./exit-codes.ts";
import { printerOf } from "./printer.ts";

export async function hashKv(call: Call): Promise<void> {
  const print = printerOf(call);
  const { flags } = call;
  const [path = ""] = call.arguments;
  const { hash, revision, compactRevision } = await exitOnFailure(() =>
    hashFile({
      disk: nodeDisk,
      path,
      revision: flags.integer("rev"),
      lockTimeoutMs: flags.durationMs("timeout"),
    }),
  );
  print({
    json: { hash, hashRevision: revision, compactRevision },
    fields: { Hash: hash, "Hash revision": revision, "Compact revision": compactRevision },
    columns: { hash, "hash revision": revision, "compact revision": compactRevision },
  });
}
