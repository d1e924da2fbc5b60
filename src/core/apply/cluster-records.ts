// Reads and writes the cluster's own records in the backend: the buckets `members`,
// `members_removed`, `cluster` and `alarm`, and the keys of `meta` that every commit updates
// (server/storage/schema).
import {
  assert,
  bytesFromLatin1,
  decodeUtf8,
  emptyBytes,
  type Id64,
  id64FromHex,
  id64Hex,
  keyAfter,
  latin1FromBytes,
  ownBytes,
} from "../../base/index.ts";
import { encodeMember, type Member, parseConfChangeContext } from "../membership/index.ts";
import type { LeaseRecord } from "../lease/index.ts";
import type { Backend, BucketName } from "../mvcc/index.ts";
import {
  type AlarmMember,
  type ConfState,
  decodeAlarmMember,
  decodeLease,
  encodeAlarmMember,
} from "../proto/index.ts";

const removedMark = bytesFromLatin1("removed");
const clusterVersionKey = bytesFromLatin1("clusterVersion");
const downgradeKey = bytesFromLatin1("downgrade");
const storageVersionKey = bytesFromLatin1("storageVersion");
const consistentIndexKey = bytesFromLatin1("consistent_index");
const termKey = bytesFromLatin1("term");
const confStateKey = bytesFromLatin1("confState");

/** Returns a lease's key in bucket `lease`: its ID as eight big-endian bytes. */
export const leaseKey = (id: Id64): Uint8Array => uint64Bytes(id);

function uint64Bytes(value: bigint): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, value);
  return bytes;
}

export interface DowngradeRecord {
  readonly targetVersion: string;
  readonly enabled: boolean;
}

export class ClusterRecords {
  readonly #backend: Backend;

  constructor(backend: Backend) {
    this.#backend = backend;
  }

  saveMember(member: Member): void {
    this.#backend.put("members", bytesFromLatin1(id64Hex(member.id)), encodeMember(member));
  }

  removeMember(id: Id64): void {
    const key = bytesFromLatin1(id64Hex(id));
    this.#backend.delete("members", key);
    this.#backend.put("members_removed", key, removedMark);
  }

  /** Replaces all stored members and removed IDs with the given ones. */
  replaceMembers(members: readonly Member[], removed: readonly Id64[]): void {
    for (const bucket of ["members", "members_removed"] as const) {
      for (const [key] of this.#all(bucket)) this.#backend.delete(bucket, key);
    }
    for (const id of removed) this.removeMember(id);
    for (const member of members) this.saveMember(member);
  }

  members(): Member[] {
    return this.#all("members").map(([, value]) => {
      const context = parseConfChangeContext(decodeUtf8(value) ?? "");
      // Skipping an unreadable member would make the quorum wrong. etcd panics here too.
      assert(context !== undefined, "a member's record can be read");
      return context.member;
    });
  }

  removedIds(): Id64[] {
    return this.#all("members_removed").map(([key]) => id64FromHex(latin1FromBytes(key)));
  }

  clusterVersion(): string | undefined {
    return this.#text("cluster", clusterVersionKey);
  }

  saveClusterVersion(version: string): void {
    this.#backend.put("cluster", clusterVersionKey, bytesFromLatin1(version));
  }

  downgrade(): DowngradeRecord | undefined {
    const text = this.#text("cluster", downgradeKey);
    if (text === undefined) return undefined;
    const parsed = JSON.parse(text) as { "target-version"?: string; enabled?: boolean };
    return { targetVersion: parsed["target-version"] ?? "", enabled: parsed.enabled === true };
  }

  saveDowngrade({ targetVersion, enabled }: DowngradeRecord): void {
    const text = JSON.stringify({ "target-version": targetVersion, enabled });
    this.#backend.put("cluster", downgradeKey, bytesFromLatin1(text));
  }

  /** A database before 3.6 stores no version. Its term key identifies 3.5 (schema.DetectSchemaVersion). */
  storageVersion(): string | undefined {
    return this.#text("meta", storageVersionKey) ?? (this.term() > 0 ? "3.5.0" : undefined);
  }

  saveStorageVersion(version: string): void {
    this.#backend.put("meta", storageVersionKey, bytesFromLatin1(version));
  }

  /** Returns at most `limit` leases in id order, starting after `after`. */
  leases(limit = Infinity, after?: Id64): LeaseRecord[] {
    // Avoid copies: there may be 100,000 leases, and reading them blocks the member.
    const leases: LeaseRecord[] = [];
    const from = after === undefined ? emptyBytes : keyAfter(leaseKey(after));
    this.#backend.visit("lease", from, undefined, (_key, value) => {
      const { ID, TTL, remainingTTL } = decodeLease(value);
      leases.push({ id: ID, ttl: TTL, remainingTtl: remainingTTL });
      return leases.length < limit;
    });
    return leases;
  }

  alarms(): AlarmMember[] {
    return this.#all("alarm").map(([key]) => decodeAlarmMember(key));
  }

  saveAlarm(alarm: AlarmMember): void {
    this.#backend.put("alarm", encodeAlarmMember(alarm), emptyBytes);
  }

  deleteAlarm(alarm: AlarmMember): void {
    this.#backend.delete("alarm", encodeAlarmMember(alarm));
  }

  /**
   * Returns the index of the last entry whose effects are in the backend, or 0 for a new backend.
   */
  consistentIndex(): number {
    return this.#count(consistentIndexKey);
  }

  term(): number {
    return this.#count(termKey);
  }

  /** Must be called in the same commit as the data of entry `index`. */
  saveConsistentIndex(index: number, term: number): void {
    this.#backend.put("meta", consistentIndexKey, uint64Bytes(BigInt(index)));
    if (term > 0) this.#backend.put("meta", termKey, uint64Bytes(BigInt(term)));
  }

  /**
   * Stores raftpb.ConfState as Go's JSON does: IDs are unquoted numbers, and empty lists are
   * omitted.
   */
  saveConfState(confState: ConfState): void {
    const list = (name: string, ids: readonly Id64[]): string =>
      ids.length > 0 ? `"${name}":[${ids.join(",")}],` : "";
    const lists =
      list("voters", confState.voters) +
      list("learners", confState.learners) +
      list("voters_outgoing", confState.votersOutgoing) +
      list("learners_next", confState.learnersNext);
    const text = `{${lists}"auto_leave":${confState.autoLeave}}`;
    this.#backend.put("meta", confStateKey, bytesFromLatin1(text));
  }

  #all(bucket: BucketName): [key: Uint8Array, value: Uint8Array][] {
    const found: [Uint8Array, Uint8Array][] = [];
    this.#backend.visit(bucket, emptyBytes, undefined, (key, value) => {
      found.push([ownBytes(key), ownBytes(value)]);
      return true;
    });
    return found;
  }

  #text(bucket: BucketName, key: Uint8Array): string | undefined {
    const value = this.#backend.get(bucket, key);
    return value === undefined ? undefined : latin1FromBytes(value);
  }

  #count(key: Uint8Array): number {
    const value = this.#backend.get("meta", key);
    if (value === undefined || value.length < 8) return 0;
    return Number(new DataView(value.buffer, value.byteOffset, 8).getBigUint64(0));
  }
}
