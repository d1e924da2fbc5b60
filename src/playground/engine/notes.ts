// Sentences for the list of events, made from the difference between two views of a member.
import { type Fault, faults } from "./actions.ts";
import type { MemberView, Note } from "./recording.ts";

const faultTexts: Record<Fault, { on: string; off: string }> = {
  stopped: { on: "loses power", off: "restarts from its disk" },
  partitioned: { on: "is cut off by a partition", off: "is reachable again" },
  slow: { on: "gets slow links", off: "has fast links again" },
  streamless: { on: "loses its streams", off: "may open streams again" },
};

export const entriesText = (first: number, last: number): string =>
  first >= last ? `entry ${last}` : `entries ${first}–${last}`;

/** Each text goes after the member's name. */
export function* changesOf(before: MemberView, now: MemberView): Generator<[Note["kind"], string]> {
  for (const fault of faults) {
    const isOn = now.faults.includes(fault);
    if (isOn === before.faults.includes(fault)) continue;
    yield ["fault", faultTexts[fault][isOn ? "on" : "off"]];
  }
  if (before.role === "stopped" || now.role === "stopped") return;
  if (now.role !== before.role) yield ["election", roleText(before, now)];
  for (const text of logChanges(before, now)) yield ["state", text];
  if (now.revision > before.revision) yield ["state", `reaches revision ${now.revision}`];
  if (now.compactedRevision > before.compactedRevision) {
    yield ["state", `compacts its history at revision ${now.compactedRevision}`];
  }
}

function roleText(before: MemberView, { role, term }: MemberView): string {
  if (role === "leader") return `wins the election of term ${term}`;
  if (role === "candidate") return `asks for votes in term ${term}`;
  if (role === "pre-candidate") return "has no leader and asks for pre-votes";
  return before.role === "leader" ? "steps down" : `becomes a follower in term ${term}`;
}

function* logChanges(before: MemberView, now: MemberView): Generator<string> {
  const replaced = before.log.find(
    ({ index, term }) => index >= now.firstIndex && now.log[index - now.firstIndex]?.term !== term,
  );
  if (replaced) yield `discards uncommitted ${entriesText(replaced.index, before.lastIndex)}`;
  if (now.firstIndex > before.firstIndex) yield `drops its log up to entry ${now.firstIndex - 1}`;
  if (now.snapshotsInstalled > before.snapshotsInstalled) yield "installs a snapshot";
  if (now.log.length === 0) return;
  if (now.syncedIndex > before.syncedIndex) {
    yield `has ${entriesText(before.syncedIndex + 1, now.syncedIndex)} on disk`;
  }
  if (now.commitIndex > before.commitIndex) {
    yield `commits ${entriesText(before.commitIndex + 1, now.commitIndex)}`;
  }
}
