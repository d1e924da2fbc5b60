// Connects a command to the cluster that its flags name.
import { escapeForTerminal } from "../../base/index.ts";
import { type Etcd, EtcdError, isCompacted } from "../../client/index.ts";
import { type Call, ExitError } from "../../io/command-line/index.ts";
import { hintFor, readSettings, type Settings } from "../../terminal/connection/index.ts";
import { connectWith, OperationError } from "../../connection/index.ts";
import { RefusedWrite } from "../writes/index.ts";
import { Refusal } from "./exit-codes.ts";

/** Runs `work` with a client. A failure prints one line, with advice where possible. */
export async function withEtcd(
  call: Call,
  work: (etcd: Etcd, settings: Settings) => Promise<number | void>,
): Promise<number | void> {
  const settings = await readSettings(call);
  const { format } = settings.style;
  if (format === "fields" || format === "protobuf")
    throw new ExitError(128, `quorate's own commands print text or JSON, not ${format}`);
  try {
    await using etcd = connectWith(settings);
    return await work(etcd, settings).catch(async (error: unknown) => {
      if (!isCompacted(error)) throw error;
      const oldest = await etcd.maintenance.oldestRevision(call.arguments.at(-1));
      const hint = call.flags.get("from-backup")
        ? "\nTo restore the keys from a backup, add --from-backup"
        : "";
      throw new ExitError(
        1,
        `that history is compacted; the oldest available revision is ${oldest}${hint}`,
      );
    });
  } catch (error) {
    if (error instanceof RefusedWrite) throw new Refusal(error.message);
    if (error instanceof OperationError) throw new ExitError(1, error.message);
    if (!(error instanceof EtcdError)) throw error;
    throw new ExitError(1, escapeForTerminal(error.message), hintFor(call, error));
  }
}
