// Prints changes and makes them.
import type { Etcd } from "../../client/index.ts";
import type { Call } from "../command-line/index.ts";
import { applyGuarded, type GuardedChange } from "../../operations/history/index.ts";
import { shown, shownValue } from "../../operations/values/index.ts";

function lineOf({ key, now, value, hadLease }: GuardedChange): string {
  if (value === undefined) return `delete ${shown(key)}  ${shownValue(now!.bytes)}`;
  const lease = hadLease ? "  (without its lease: it will not expire)" : "";
  const note = now === undefined ? lease : `  (now ${shownValue(now.bytes, value)})`;
  return `put    ${shown(key)}  ${shownValue(value, now?.bytes)}${note}`;
}

/** Makes the changes, or shows them with `--dry-run`. Many or large ones take several transactions. */
export async function carryOut(
  call: Call,
  etcd: Etcd,
  changes: readonly GuardedChange[],
): Promise<number> {
  for (const change of changes) call.out(`${lineOf(change)}\n`);
  if (changes.length === 0) call.err("nothing to do\n");
  if (changes.length === 0 || call.flags.bool("dry-run")) return 0;
  let done = 0;
  try {
    for await (const count of applyGuarded(etcd, changes)) done += count;
  } finally {
    call.err(`${done} ${done === 1 ? "key" : "keys"} changed\n`);
  }
  return 0;
}
