// Detects peers that have bootstrapped the cluster again, for example on empty volumes. The same
// flags give the same ids, so Raft mistakes their log for a continuation of this member's.
//
// Every member publishes its client URLs through the log, and they are never unset. A linearizable
// member list without them therefore comes from another history.
import type { Id64 } from "../../../base/index.ts";
import type { Member } from "../../../core/membership/index.ts";
import type { AskMembers } from "./ports.ts";
import { otherVoters, quorumOf, type Roster } from "./records.ts";

/** Whether the peers have this member's history ("same"), or have bootstrapped again ("anew"). */
export type Founding = "same" | "anew" | "unknown";

/** The peers hold another history under this cluster's id. No file of this member was replaced. */
export class FoundedAnewError extends Error {
  override readonly name = "FoundedAnewError";

  constructor() {
    super(
      "the other members have bootstrapped this cluster again, or were restored without this one: they " +
        "have no record that it ever ran. Its data directory may be the only copy of the earlier " +
        "data, so copy it first. To keep the earlier data, stop the others and start this member " +
        "with --force-new-cluster. To keep their data, start this member on an empty data directory",
    );
  }
}

/** Undefined when the list does not have the member at all. */
function hasPublished(members: readonly Member[] | undefined, id: Id64): boolean | undefined {
  const member = members?.find((one) => one.id === id);
  return member && member.clientUrls.length > 0;
}

/** Compares this member's own record with a linearizable member list of its peers. */
export function foundingOf(own: Roster, current: readonly Member[] | undefined): Founding {
  if (hasPublished(own.members, own.id) !== true) return "same";
  const isKnown = hasPublished(current, own.id);
  if (isKnown === undefined) return "unknown";
  return isKnown ? "same" : "anew";
}

export interface MemberLists {
  readonly stale: AskMembers;
  readonly linearizable: AskMembers;
}

/**
 * Asks every other voter once. A stale member list can prove "same", so a normal start needs no
 * quorum and waits only for the fastest peers. Only a linearizable list can prove "anew". With
 * "unknown", `unaware` lists the voters whose stale list has their own client URLs but lacks this
 * member's.
 */
export function checkFounding(
  own: Roster,
  lists: MemberLists,
  done: (founding: Founding, unaware?: readonly Member[]) => void,
): void {
  const voters = otherVoters(own);
  // Each peer that remembers this member stops being a suspect. The others can do harm only if they
  // form a quorum.
  let suspects = voters.length;
  const isSame = (): boolean => suspects < quorumOf(own);
  if (isSame() || hasPublished(own.members, own.id) !== true) return done("same");
  let pending = voters.length;
  let unknownMember: Member | undefined;
  const unaware: Member[] = [];
  for (const voter of voters) {
    lists.stale(voter, (members) => {
      if (isSame()) return;
      const isKnown = hasPublished(members, own.id);
      if (isKnown === true) suspects--;
      else if (isKnown === false) unknownMember = voter;
      // A peer that has not even applied its own URLs may be waiting for this member's snapshot.
      if (isKnown === false && hasPublished(members, voter.id) === true) unaware.push(voter);
      if (isSame()) return done("same");
      if (--pending > 0) return;
      if (unknownMember === undefined) return done("unknown");
      lists.linearizable(unknownMember, (current) => {
        const founding = foundingOf(own, current);
        done(founding, founding === "unknown" ? unaware : []);
      });
    });
  }
}
