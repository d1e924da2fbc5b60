// Connects --auto-compaction-retention to a member: the leader proposes each compaction that is due.
import { EtcdError } from "../../../core/errors/index.ts";
import { encodeCompactionRequest, makeCompactionRequest } from "../../../core/proto/index.ts";
import type { Cancel } from "../../../io/host/index.ts";
import type { MemberState } from "../member-state.ts";
import { startAutoCompaction } from "./compaction.ts";

export function compactByRetention(owner: MemberState): Cancel {
  return startAutoCompaction(owner.clock, owner.log, {
    ...owner.options.autoCompaction,
    currentRevision: () => owner.store.currentRevision,
    isLeader: () => owner.member.isLeader,
    compact: (revision, done) => {
      const request = encodeCompactionRequest(makeCompactionRequest({ revision }));
      owner.member.propose("compaction", request, (outcome) => {
        done(outcome instanceof EtcdError ? outcome.message : undefined);
      });
    },
  });
}
