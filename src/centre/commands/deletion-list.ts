// Lists the deletions that `undelete --prefix` does not undo, each with a command that does.
import type { Etcd } from "../../client/index.ts";
import { type Call } from "../../io/command-line/index.ts";
import { contains, type OpenDeletion, rangeOf, timesFrom } from "../operations/index.ts";
import { keyCount, keyList } from "../values/index.ts";
import { repeatedFlag, suggestedCommand } from "../../terminal/printing/index.ts";
import { timeWords } from "../command-support/index.ts";
import { exclusionsOf } from "./run-bulk-plan.ts";

/** The most deletions that are listed without `--full`. A job queue has a deletion for each job. */
const listedMax = 20;

/** Returns the text for standard error, which is empty if there are no deletions. */
export async function deletionList(
  call: Call,
  etcd: Etcd,
  deletions: readonly OpenDeletion[],
  until: number | undefined,
): Promise<string> {
  if (deletions.length === 0) return "";
  // The list is still useful without times.
  const timeOf = await timesFrom(etcd, oldestOf(deletions)).catch(() => undefined);
  const sorted = deletions.toSorted(
    (a, b) => b.keys.length - a.keys.length || b.revision - a.revision,
  );
  const listed = call.flags.bool("full") ? sorted : sorted.slice(0, listedMax);
  const lines = ["these deletions are not being undone (largest first):"];
  for (const deletion of listed) {
    const { revision, keys, isMove } = deletion;
    const what = `${keyCount(keys.length)}${isMove ? ", moved elsewhere" : ""}: ${keyList(keys)}`;
    lines.push(`  revision ${revision}  ${timeWords(timeOf?.(revision))}  ${what}`);
    lines.push(`    ${commandForOne(call, deletion)}`);
  }
  if (listed.length < sorted.length)
    lines.push(`  and ${sorted.length - listed.length} more; use --full to list them`);
  const plain = deletions.filter(({ isMove }) => !isMove);
  lines.push("to restore all of them, run:", `    ${commandForAll(call, deletions, until)}`);
  if (plain.length > 1 && plain.length < deletions.length && plain.every(isWhole))
    lines.push(
      "to restore all except the moved keys, run:",
      `    ${commandForAll(call, plain, until)}`,
    );
  return `${lines.join("\n")}\n`;
}

const oldestOf = (deletions: readonly OpenDeletion[]): number =>
  deletions.reduce((oldest, { revision }) => Math.min(oldest, revision), Infinity);

/** True if restoring its keys undoes the whole transaction, and nothing else. */
const isWhole = ({ isMove, isUntouched }: OpenDeletion): boolean => isUntouched && !isMove;

function commandForOne(call: Call, deletion: OpenDeletion): string {
  const revision = String(deletion.revision);
  // Repeat only the exclusions that match a key of this deletion. Any other would be rejected as a
  // typo.
  const exclusions = exclusionsOf(call);
  const excludes = call.flags
    .strings("exclude")
    .filter((_, at) => deletion.excluded.some((key) => contains(rangeOf(exclusions[at]!), key)));
  if (isWhole(deletion)) return commandOf(call, ["undo", revision], [], excludes);
  const flags = ["--prefix", "--since", revision, "--until", revision, "--partial"];
  return commandOf(call, ["undelete"], flags, excludes);
}

function commandForAll(
  call: Call,
  deletions: readonly OpenDeletion[],
  until: number | undefined,
): string {
  const flags = ["--prefix", "--since", String(oldestOf(deletions))];
  if (until !== undefined) flags.push("--until", String(until));
  if (call.flags.bool("partial") || !deletions.every(isWhole)) flags.push("--partial");
  return commandOf(call, ["undelete"], flags, call.flags.strings("exclude"));
}

function commandOf(
  call: Call,
  command: readonly string[],
  ownFlags: readonly string[],
  excludes: readonly string[],
): string {
  const [prefix = ""] = call.arguments;
  const flags = [
    ...ownFlags,
    ...excludes.map((text) => `--exclude=${text}`),
    ...["leased", "live-leases"].flatMap((name) => repeatedFlag(call, name)),
  ];
  return suggestedCommand(call, ["quorate", ...command], { key: prefix, flags });
}
