// Writes the WAL and raft snapshot that a restored member starts with. They hold a committed entry for
// each initial member.
import { encodeConfChangeContext, type Member } from "../../core/membership/index.ts";
import {
  ConfChangeType,
  encodeConfChange,
  encodeMetadata,
  EntryType,
  makeConfChange,
  makeConfState,
  makeEntry,
} from "../../core/proto/index.ts";
import { type Host, settled } from "../../io/host/index.ts";
import { encodeV2Store, Snapshotter } from "../../io/snap/index.ts";
import { createWal } from "../../io/wal/index.ts";
import type { InitialMembers } from "../../io/initial-cluster/index.ts";

export interface FirstLogOptions extends Host {
  readonly walDirectory: string;
  readonly snapDirectory: string;
  readonly initial: InitialMembers;
}

/** The term of the bootstrap entries. Their count is the database's consistent index. */
export const firstTerm = 1;

/** Writes both durably. */
export async function writeFirstLog(options: FirstLogOptions): Promise<void> {
  const { disk, clock, random, snapDirectory, walDirectory } = options;
  const { members, local, clusterId } = options.initial;
  const index = members.length;
  const confState = makeConfState({ voters: members.map(({ id }) => id) });
  const data = encodeV2Store({ members, removed: [], clusterVersion: undefined });
  const snapshotter = new Snapshotter({ disk, clock, random, directory: snapDirectory });
  const metadata = { confState, index, term: firstTerm };
  await settled((done) => snapshotter.saveSnap({ data, metadata }, done));

  const ids = encodeMetadata({ nodeID: local.id, clusterID: clusterId });
  // The log is closed at once, so preallocating it would gain nothing.
  const wal = createWal({ disk, clock, directory: walDirectory }, ids);
  const hardState = { term: firstTerm, vote: members[0]!.id, commit: index };
  const saved = [
    settled((done) => wal.save(hardState, members.map(entryOf), done)),
    settled((done) => wal.saveSnapshot(metadata, done)),
  ];
  await Promise.all([...saved, settled((done) => wal.close(done))]);
}

function entryOf(member: Member, at: number): ReturnType<typeof makeEntry> {
  const context = encodeConfChangeContext({ member, isPromote: false });
  const type = ConfChangeType.ConfChangeAddNode;
  return makeEntry({
    type: EntryType.EntryConfChange,
    term: firstTerm,
    index: at + 1,
    data: encodeConfChange(makeConfChange({ type, nodeId: member.id, context })),
  });
}
