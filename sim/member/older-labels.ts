// Makes a member label its snapshots as Go's etcd does after a restart: with an entry that is older
// than the database. The configuration is that of the label. So is the v2 store of etcd 3.5.
import type { RandomSource } from "../../src/base/index.ts";
import type { MemoryStorage, Snapshot } from "../../src/core/raft/index.ts";
import { encodeV2Store, type StoredMembership } from "../../src/io/snap/index.ts";
import { membersConfState } from "../../src/server/member/raft-setup.ts";
import type { EtcdMember } from "../../src/server/member/index.ts";

export interface LabelOptions {
  readonly like: "3.5" | "3.6";
  /** Returns an index from `lowest` to `highest`. */
  readonly choose: (lowest: number, highest: number) => number;
}

/** A third of the labels are exact, and a third are as old as the log allows. */
export const randomLabel =
  (random: RandomSource): LabelOptions["choose"] =>
  (lowest, highest) =>
    [highest, lowest, lowest + random.below(highest - lowest + 1)][random.below(3)]!;

/** Must be called before the member starts. */
export function labelOlder(
  server: EtcdMember,
  storage: MemoryStorage,
  { like, choose }: LabelOptions,
): void {
  const { cluster } = server;
  const peers = server.peers!;
  /** The members of older entries are not known. */
  let openedIndex = 0;
  let history: (StoredMembership & { readonly index: number })[] = [];
  const record = (index: number): void => {
    const removed = cluster.removedIds();
    history.push({ index, members: cluster.members(), removed, clusterVersion: undefined });
  };
  const opened = (): void => {
    openedIndex = server.database.records.consistentIndex();
    history = [];
    record(0);
  };
  opened();
  const replace = peers.replace.bind(peers);
  peers.replace = () => {
    opened();
    replace();
  };
  const memberChanged = peers.memberChanged.bind(peers);
  peers.memberChanged = (...change) => {
    record(server.loop.appliedIndex + 1);
    memberChanged(...change);
  };
  const relabel = (snapshot: Snapshot): Snapshot => {
    const held = snapshot.metadata!.index;
    const lowest = Math.max(1, openedIndex, storage.firstIndex() - 1);
    const index = lowest < held ? choose(lowest, held) : held;
    if (index === held) return snapshot;
    const then = history.findLast((each) => each.index <= index)!;
    const v2Store = { ...then, clusterVersion: cluster.version };
    return {
      data: like === "3.5" ? encodeV2Store(v2Store) : snapshot.data,
      metadata: { index, term: storage.term(index)!, confState: membersConfState(then.members) },
    };
  };
  const sendSnapshot = peers.transport.sendSnapshot.bind(peers.transport);
  peers.transport.sendSnapshot = (outgoing) => {
    outgoing.message.snapshot = relabel(outgoing.message.snapshot!);
    sendSnapshot(outgoing);
  };
}
