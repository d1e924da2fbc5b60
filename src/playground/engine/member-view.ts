// Reads what the page shows out of a running member.
import { decodeUtf8 } from "../../base/index.ts";
import type { Store } from "../../core/mvcc/index.ts";
import {
  decodeCompactionRequest,
  decodeDeleteRangeRequest,
  decodeInternalRaftRequest,
  decodeKeyValue,
  decodeLeaseGrantRequest,
  decodeLeaseRevokeRequest,
  decodePutRequest,
} from "../../core/proto/index.ts";
import {
  electionTimeoutTicks,
  type Entry,
  isConfChange,
  noLimit,
  type RaftLog,
} from "../../core/raft/index.ts";
import type { SimMember } from "../../../sim/index.ts";
import type { KeyVersion, LogEntry, MemberView } from "./recording.ts";

export const unstartedView: MemberView = {
  role: "stopped",
  term: 0,
  faults: [],
  timeoutShare: 0,
  streams: 0,
  log: [],
  firstIndex: 1,
  lastIndex: 0,
  syncedIndex: 0,
  commitIndex: 0,
  appliedIndex: 0,
  revision: 1,
  compactedRevision: 0,
  versions: [],
  snapshotsInstalled: 0,
};

/** Unchanged lists are shared with `before`. A stopped member shows what it last had. */
export function viewOf(
  member: SimMember,
  before: MemberView,
  { faults, streams }: Pick<MemberView, "faults" | "streams">,
): MemberView {
  const { server, booted } = member;
  const { raft } = member.witness;
  if (server === undefined || booted === undefined || raft === undefined) {
    return { ...before, role: "stopped", timeoutShare: 0, streams: 0, faults };
  }
  const { role, term, log } = raft;
  return {
    role,
    term,
    faults,
    timeoutShare:
      role === "leader" || raft.electionElapsed === 0
        ? 0
        : raft.electionElapsed / electionTimeoutTicks(raft),
    streams,
    log: entriesOf(log, before),
    firstIndex: log.firstIndex(),
    lastIndex: log.lastIndex(),
    syncedIndex: Math.min(booted.storage.lastIndex(), log.unstable.offset - 1),
    commitIndex: log.committed,
    appliedIndex: log.applied,
    revision: server.store.currentRevision,
    compactedRevision: Math.max(0, server.store.compactedRevision),
    versions: versionsOf(server.store),
    snapshotsInstalled: member.installs,
  };
}

const fields = Object.keys(unstartedView) as (keyof MemberView)[];

export const isSameView = (a: MemberView, b: MemberView): boolean =>
  fields.every((field) => a[field] === b[field]);

function entriesOf(log: RaftLog, before: MemberView): readonly LogEntry[] {
  const isSameRange =
    log.firstIndex() === before.firstIndex && log.lastIndex() === before.lastIndex;
  const last = before.log.at(-1);
  if (isSameRange && (last === undefined || last.term === log.lastTerm())) return before.log;
  return (log.entriesFrom(log.firstIndex(), noLimit) ?? []).map((entry) => {
    const { index, term } = entry;
    const known = before.log[index - before.firstIndex];
    return known?.term === term ? known : { index, term, ...describe(entry) };
  });
}

const textOf = (bytes: Uint8Array): string => decodeUtf8(bytes) ?? "";

function describe(entry: Entry): Pick<LogEntry, "label" | "text"> {
  if (isConfChange(entry)) return { label: "", text: "a member joins the cluster" };
  if (entry.data.length === 0) return { label: "elected", text: "the empty entry of a new leader" };
  const { request } = decodeInternalRaftRequest(entry.data);
  if (request?.case === "put") {
    const { key, value } = decodePutRequest(request.value);
    return { label: `=${textOf(value)}`, text: `put ${textOf(key)} = ${textOf(value)}` };
  }
  if (request?.case === "deleteRange") {
    return {
      label: "delete",
      text: `delete ${textOf(decodeDeleteRangeRequest(request.value).key)}`,
    };
  }
  if (request?.case === "compaction") {
    return {
      label: "compact",
      text: `compact at revision ${decodeCompactionRequest(request.value).revision}`,
    };
  }
  if (request?.case === "leaseGrant") {
    return { label: "grant", text: `grant lease ${decodeLeaseGrantRequest(request.value).ID}` };
  }
  if (request?.case === "leaseRevoke") {
    return { label: "revoke", text: `revoke lease ${decodeLeaseRevokeRequest(request.value).ID}` };
  }
  return { label: "", text: "a member's name and URLs, or the cluster's version" };
}

const readVersions = new WeakMap<
  Store,
  { revision: number; removed: number; versions: readonly KeyVersion[] }
>();

/** Every record in the database's `key` bucket. Only a compaction makes it read old records again. */
function versionsOf(store: Store): readonly KeyVersion[] {
  const { currentRevision: revision, compactedRecords: removed } = store;
  const read = readVersions.get(store);
  const known = read?.removed === removed ? read : { revision: 0, versions: [] };
  if (known.revision === revision) return known.versions;
  const versions = [...known.versions];
  const cursor = store.backend.records.cursor();
  for (let isFound = cursor.seekFrom(known.revision + 1, 0); isFound; isFound = cursor.next()) {
    const record = cursor.buffer.subarray(cursor.start, cursor.end);
    versions.push({ ...keyVersionOf(record), revision: cursor.main });
  }
  readVersions.set(store, { revision, removed, versions });
  return versions;
}

/** Decodes a KeyValue. Version 0 marks a deletion. */
export function keyVersionOf(record: Uint8Array): KeyVersion {
  const { key, value, modRevision, version } = decodeKeyValue(record);
  const text = version === 0 ? undefined : textOf(value);
  return { key: textOf(key), value: text, revision: modRevision, version };
}
