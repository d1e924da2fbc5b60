import { methods } from "../../../client/wire/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { connect } from "../cluster/client.ts";
import { type Turn, waitForTurn } from "../cluster/lock-session.ts";
import { interruption, untilAborted } from "../../../terminal/connection/index.ts";
import { logText } from "../../../terminal/go-output/index.ts";
import { rangeView } from "../print/key-value.ts";
import { runChild } from "./child.ts";

const defaultTtl = 60;

/** Holds the lock while the command runs, or until a signal comes. */
export async function lock(call: Call): Promise<number | void> {
  const [name, ...command] = call.arguments;
  if (name === undefined) {
    throw new ExitError(128, "lock takes a lock name argument and an optional command to execute");
  }
  // Listen before connecting, so that an early signal also ends the wait.
  const interrupted = interruption();
  using client = await connect(call);
  const request = { name, value: new Uint8Array(0), ttlSeconds: ttlOf(call), signal: interrupted };
  const turn = await waitForTurn(client, request);
  if (command.length > 0) return await runLocked(turn, command);
  const answer = await client.ask(methods.range, { key: turn.key });
  if (answer.kvs.length === 0) throw new ExitError(1, "lock lost on init");
  client.show(rangeView, answer);
  await untilAborted(interrupted, turn.lost);
  if (!interrupted.aborted) throw new ExitError(1, "session expired");
  await turn.release();
}

function ttlOf({ flags, err }: Call): number {
  const ttl = flags.integer("ttl");
  if (ttl > 0) return ttl;
  const message = "WithTTL(): TTL should be > 0, preserving current TTL";
  const fields = { "current-session-ttl": defaultTtl };
  err(logText({ level: "warn", logger: "etcd-client", caller: "etcdctl/lock", message, fields }));
  return defaultTtl;
}

/** Runs the command, and returns its exit code. The lock is released however the command ends. */
async function runLocked(turn: Turn, command: readonly string[]): Promise<number> {
  const variables = {
    ETCD_LOCK_KEY: Buffer.from(turn.key).toString(),
    ETCD_LOCK_REV: String(turn.revision),
  };
  const { status, failure } = await runChild(command, variables);
  await turn.release();
  if (failure !== undefined) throw new ExitError(status, failure);
  return status;
}
