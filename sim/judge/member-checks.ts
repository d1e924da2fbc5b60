// Members that have applied the same entries have the same member list, and Raft uses that list.
import { membersText } from "../../src/core/membership/index.ts";
import type { SimMember } from "../member/member.ts";
import { hold } from "./violation.ts";

export function checkMemberLists(members: readonly SimMember[]): void {
  const known = new Map<number, { readonly name: string; readonly text: string }>();
  for (const { name, server, stateIndex, witness } of members) {
    if (server?.loop.appliedIndex !== stateIndex || witness.raft!.log.hasSnapshot) continue;
    const list = server.cluster.members();
    // Raft knows the initial members before their entries are applied.
    if (server.cluster.version === undefined) continue;
    const { incoming, learners } = witness.raft!.tracker.config;
    hold(
      incoming.size + learners.size === list.length &&
        list.every(({ id, isLearner }) => (isLearner ? learners : incoming).has(id)),
      "Raft has the members of the database",
      () => `${name} lists ${membersText(list)}, and has the voters ${[...incoming].join()}`,
    );
    const text = `${membersText(list)} at ${list.flatMap(({ clientUrls }) => clientUrls).join()}`;
    const first = known.get(stateIndex) ?? { name, text };
    known.set(stateIndex, first);
    hold(
      first.text === text,
      "member lists are equal",
      () => `after entry ${stateIndex}, ${first.name} has ${first.text}, and ${name} has ${text}`,
    );
  }
}
