// The replicated state machine. It applies a committed entry, and returns the response and the
// changes (etcdserver/apply/uber_applier.go).
//
// Applying runs on the main thread, so it must neither take long nor wait for the disk. Most
// entries are done in one call of `apply`. Two kinds are finished by later calls of `step`:
// - An entry that reads "cold" records, which are not in memory. It changes nothing, and is applied
//   again from the beginning once they are loaded.
// - An entry that changes very many keys (large-change.ts).
//
// After a restart, and after a snapshot whose database is ahead of its index, Raft hands out entries
// whose effects the database already has. Those at or below the consistent index are skipped.
import { assert, type Id64, zeroId } from "../../base/index.ts";
import { EtcdError, errors } from "../errors/index.ts";
import { ReadAttempts, type Store, whenLoaded } from "../mvcc/index.ts";
import {
  type ConfChange,
  type ConfState,
  decodeAlarmRequest,
  decodeClusterMemberAttrSetRequest,
  decodeClusterVersionSetRequest,
  decodeCompactionRequest,
  decodeConfChange,
  decodeDeleteRangeRequest,
  decodeDowngradeInfoSetRequest,
  decodeInternalRaftRequest,
  decodeLeaseCheckpointRequest,
  decodeLeaseGrantRequest,
  decodeLeaseRevokeRequest,
  decodePutRequest,
  decodeRangeRequest,
  decodeTxnRequest,
  type InternalRaftRequestRequest,
  type LegacyRequest,
  legacyRequestOf,
  legacyText,
  MalformedError,
  type RequestHeader,
} from "../proto/index.ts";
import type { AuthInfo } from "../auth/index.ts";
import { applyAlarm } from "./alarm.ts";
import { applyAuth, type AuthRequestCase } from "./auth.ts";
import { checkDeleteRangeAuth, checkLeaseWrite, checkPutAuth, checkTxnAuth } from "./auth-check.ts";
import { answer, type KvOutcome, type LeaseLookup, type Outcome, type Response } from "./answer.ts";
import {
  applyClusterVersion,
  applyDowngrade,
  applyMemberAttributes,
  applyMembership,
  changeOf,
  emptyAnswer,
} from "./cluster.ts";
import { leaseGrantBytes, putBytes, putCost, refusedBy } from "./gates.ts";
import { applyDeleteRange, largeDeletion } from "./delete-range.ts";
import { LargeChange } from "./large-change.ts";
import {
  applyLeaseCheckpoint,
  applyLeaseGrant,
  applyLeaseRevoke,
  largeRevocation,
} from "./lease.ts";
import { admitsLegacyMembers, legacyChangeOf } from "./legacy.ts";
import { publishChanges, type Machine } from "./machine.ts";
import { applyPut } from "./put.ts";
import { mayReadRecords, type Operation, readRecordsOf, visitRecordsRead } from "./records-read.ts";
import type { KvResponse } from "./response.ts";
import { applyTxn } from "./txn.ts";
import { largeTxn } from "./txn-in-steps.ts";

export interface EntryOutcome {
  /** Id of the request in the entry; 0 when it has none. */
  readonly requestId: Id64;
  /**
   * Undefined if the entry was skipped. Its caller must not see success, because the backend may hold
   * another entry's effect at this index (applyEntryNormal).
   */
  readonly outcome: Outcome | undefined;
  /** The kind of request; undefined if it was not run. */
  readonly kind?: InternalRaftRequestRequest["case"] | undefined;
}

/** The part of the Raft node that applies a configuration change. */
export interface ConfChangeTaker {
  applyConfChange(change: ConfChange): ConfState;
}

/** An entry that is applied in steps. */
interface Unfinished extends Omit<EntryOutcome, "outcome"> {
  readonly change: LargeChange;
  readonly header: RequestHeader | undefined;
  readonly index: number;
  readonly term: number;
}

/** Returned for a request whose records must first be loaded from disk. Nothing has changed yet. */
const cold = Symbol("cold");

export class Applier {
  readonly #machine: Machine;
  readonly #leases: LeaseLookup;
  #consistentIndex: number;
  /** See `membershipIndex`. */
  #membershipIndex: number;
  #unfinished: Unfinished | undefined;
  /** Retries the entry that had to wait for its records to be loaded. */
  #retry: (() => EntryOutcome | undefined) | undefined;
  readonly #attempts = new ReadAttempts();

  constructor(machine: Machine) {
    this.#machine = machine;
    this.#leases = { leaseExists: (id) => machine.lessor.has(id) };
    this.#consistentIndex = machine.records.consistentIndex();
    this.#membershipIndex = this.#consistentIndex;
  }

  /** The last entry whose effects are in the backend. */
  get consistentIndex(): number {
    return this.#consistentIndex;
  }

  /**
   * The last entry whose effects are in the members and the cluster version. It equals the consistent
   * index, except for a while after `restored`.
   */
  get membershipIndex(): number {
    return this.#membershipIndex;
  }

  /**
   * Continues from a database that was opened or installed. `loggedIndex` is the end of the log.
   *
   * The members in a database of etcd 3.5 can be wrong, so they were replaced with those of the snapshot
   * and the log. If the database is ahead of the log, that has undone the changes in between. As in
   * etcd 3.5, those entries are then applied to the members, and to nothing else.
   */
  restored(loggedIndex: number): void {
    const { records, cluster } = this.#machine;
    const index = records.consistentIndex();
    this.#consistentIndex = index;
    const isLegacy = admitsLegacyMembers(cluster.version);
    this.#membershipIndex = isLegacy ? Math.min(index, loggedIndex) : index;
  }

  /** Applies a leader's empty first entry, which only advances the consistent index. */
  applyEmpty(index: number, term: number): void {
    this.#advance(index, term);
  }

  /**
   * Applies a normal entry, unless the backend already holds its effects. Returns undefined for a large
   * change or one that reads cold records. `step` must finish it before anything else is applied.
   */
  apply(index: number, term: number, data: Uint8Array): EntryOutcome | undefined {
    try {
      return this.#applyRequest(index, term, data);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      throw new Error(`failed to unmarshal raft entry ${index}: ${error.message}`);
    }
  }

  #applyRequest(index: number, term: number, data: Uint8Array): EntryOutcome | undefined {
    const legacy = legacyRequestOf(data);
    if (legacy !== undefined) {
      if (index > this.#membershipIndex) this.#applyLegacy(legacy);
      this.#advance(index, term);
      return { requestId: legacy.id, outcome: undefined };
    }
    const request = decodeInternalRaftRequest(data);
    const requestId = request.header?.ID ?? request.ID;
    const kind = request.request?.case;
    const isAboutMembers = kind === "clusterMemberAttrSet" || kind === "clusterVersionSet";
    const heldIndex = isAboutMembers ? this.#membershipIndex : this.#consistentIndex;
    if (index <= heldIndex) return { requestId, outcome: undefined };
    const revision = this.#machine.store.currentRevision;
    const outcome = this.#run(request.request, request.header);
    if (outcome === cold) {
      this.#retry = () => this.apply(index, term, data);
      return undefined;
    }
    if (outcome instanceof LargeChange) {
      this.#unfinished = { change: outcome, header: request.header, requestId, kind, index, term };
      return undefined;
    }
    this.#reportAuthor(revision, request.header, kind);
    this.#advance(index, term);
    return { requestId, outcome, kind };
  }

  /** Members of etcd 3.5 publish their names and the cluster version with v2 requests. */
  #applyLegacy(request: LegacyRequest): void {
    const machine = this.#machine;
    const change = legacyChangeOf(request);
    if (change.kind === "write" && machine.discardsV2Data !== true) {
      throw new Error(
        `unexpected non-metadata legacy v2 request: ${legacyText(request)}. A client is writing v2 keys, ` +
          "which only etcd 3.5 and older support. Start the old etcd again, or discard the keys with " +
          "--quorate-discard-v2-data",
      );
    }
    const isAdmitted = admitsLegacyMembers(machine.cluster.version);
    if (isAdmitted && change.kind === "attributes") applyMemberAttributes(machine, change.request);
    else if (isAdmitted && change.kind === "version") applyClusterVersion(machine, change.version);
    else machine.effects.legacyDropped(legacyText(request));
  }

  /** Continues the entry that `apply` began, for a few milliseconds. Returns its outcome at the end. */
  step(): EntryOutcome | undefined {
    const retry = this.#retry;
    this.#retry = undefined;
    if (retry !== undefined) return retry();
    assert(this.#unfinished !== undefined, "only what was begun goes on");
    const { change, header, requestId, kind, index, term } = this.#unfinished;
    const revision = this.#machine.store.currentRevision;
    const outcome = change.step();
    if (outcome === undefined) return undefined;
    this.#unfinished = undefined;
    this.#reportAuthor(revision, header, kind);
    this.#advance(index, term);
    return { requestId, outcome, kind };
  }

  /**
   * Applies a configuration change. If the membership rejects it, Raft still receives it with a
   * zero node ID, so that Raft knows that the change is no longer pending
   * (etcdserver.applyConfChange).
   */
  applyConfChange(
    index: number,
    term: number,
    data: Uint8Array,
    raft: ConfChangeTaker,
  ): EntryOutcome {
    const change = decodeConfChange(data);
    const requestId = change.id;
    // Skip a change that the backend already holds. Raft started from that configuration.
    if (index <= this.#membershipIndex) return { requestId, outcome: undefined };
    const membership = changeOf(change);
    try {
      this.#machine.cluster.validate(membership);
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      raft.applyConfChange({ ...change, nodeId: zeroId });
      this.#advance(index, term);
      return { requestId, outcome: error };
    }
    this.#machine.records.saveConfState(raft.applyConfChange(change));
    applyMembership(this.#machine, membership);
    this.#advance(index, term);
    return { requestId, outcome: emptyAnswer(this.#machine) };
  }

  /**
   * Reports the entry's author if the store's revision has advanced past `before`. The outcome
   * cannot be used to decide this, because a write that exceeds the quota is applied and still
   * returns an error. Nothing is reported while auth is off, because the name in the header is
   * unverified then.
   */
  #reportAuthor(
    before: number,
    header: RequestHeader | undefined,
    kind: EntryOutcome["kind"],
  ): void {
    const { auth, store, authored } = this.#machine;
    if (!auth.isEnabled || header === undefined || store.currentRevision === before) return;
    authored?.(store.currentRevision, header.username, kind === "leaseRevoke");
  }

  #advance(index: number, term: number): void {
    this.#membershipIndex = Math.max(this.#membershipIndex, index);
    if (index <= this.#consistentIndex) return;
    this.#consistentIndex = index;
    this.#machine.effects.applied(index, term);
  }

  /** Runs a request. An unknown kind stops the member: skipping it would make its state diverge. */
  #run(
    request: InternalRaftRequestRequest | undefined,
    header: RequestHeader | undefined,
  ): Outcome | LargeChange | typeof cold {
    if (request === undefined) throw new Error("not implemented apply");
    const refused = refusedBy(this.#machine.alarms, request);
    if (refused !== undefined) return refused;
    try {
      return this.#dispatch(request, this.#machine.auth.isEnabled ? infoOf(header) : undefined);
    } catch (error) {
      // All checks run before the first change, so a failed request has changed nothing.
      if (error instanceof EtcdError) return error;
      throw error;
    }
  }

  /** `info` identifies the proposer. It is ignored while auth is off. */
  #dispatch(
    { case: kind, value }: InternalRaftRequestRequest,
    info: AuthInfo | undefined,
  ): Outcome | LargeChange | typeof cold {
    const machine = this.#machine;
    const { isEnabled: isGuarded } = machine.auth;
    // oxlint-disable-next-line switch-exhaustiveness-check -- the types ensure that applyAuth handles the rest
    switch (kind) {
      case "put": {
        const put = decodePutRequest(value);
        if (isGuarded) checkPutAuth(machine, info, put);
        if (this.#isCold({ case: "requestPut", value: put })) return cold;
        return this.#withinQuota(putCost(put.key, put.value), () =>
          this.#changed(applyPut(machine.store, put, this.#leases)),
        );
      }
      case "deleteRange": {
        const request = decodeDeleteRangeRequest(value);
        if (isGuarded) checkDeleteRangeAuth(machine, info, request);
        if (this.#isCold({ case: "requestDeleteRange", value: request })) return cold;
        const large = largeDeletion(machine, request);
        if (large !== undefined) return new LargeChange(machine, large);
        return this.#changed(applyDeleteRange(machine.store, request));
      }
      case "txn": {
        const txn = decodeTxnRequest(value);
        if (isGuarded) checkTxnAuth(machine, info, txn);
        if (this.#isCold({ case: "requestTxn", value: txn })) return cold;
        const large = largeTxn(machine, txn, this.#leases);
        if (large !== undefined) return new LargeChange(machine, large);
        return this.#withinQuota(putBytes(txn), () =>
          this.#changed(applyTxn(machine.store, txn, this.#leases)),
        );
      }
      case "compaction":
        return this.#compact(decodeCompactionRequest(value).revision);
      case "leaseGrant":
        return this.#withinQuota(leaseGrantBytes, () =>
          applyLeaseGrant(machine, decodeLeaseGrantRequest(value)),
        );
      case "leaseRevoke": {
        const { ID } = decodeLeaseRevokeRequest(value);
        checkLeaseWrite(machine, info, ID);
        const large = largeRevocation(machine, ID);
        return large === undefined
          ? applyLeaseRevoke(machine, ID)
          : new LargeChange(machine, large);
      }
      case "leaseCheckpoint":
        return applyLeaseCheckpoint(machine, decodeLeaseCheckpointRequest(value));
      case "alarm":
        return applyAlarm(machine, decodeAlarmRequest(value));
      case "clusterVersionSet":
        return applyClusterVersion(machine, decodeClusterVersionSetRequest(value).ver);
      case "clusterMemberAttrSet":
        return applyMemberAttributes(machine, decodeClusterMemberAttrSetRequest(value));
      case "downgradeInfoSet":
        return applyDowngrade(machine, decodeDowngradeInfoSetRequest(value));
      case "range":
        decodeRangeRequest(value);
        return emptyAnswer(this.#machine);
      case "downgradeVersionTest":
        return emptyAnswer(this.#machine);
      default:
        return this.#auth(kind, value, info);
    }
  }

  /** Tries the reads that the operation will make. Returns true if one would wait for the disk. */
  #isCold(operation: Operation): boolean {
    const { store } = this.#machine;
    if (!mayReadRecords(operation) || store.loader === undefined) return false;
    const read = (): void => readRecordsOf(store, operation);
    return !this.#attempts.run(store, read, ({ add }) => visitRecordsRead(store, operation, add));
  }

  /**
   * Calls `go` when `step` can continue. That is immediately, unless the last step needed a record
   * that is not in memory.
   */
  whenLoaded(go: () => void): void {
    whenLoaded(this.#machine.store, go);
  }

  #auth(kind: AuthRequestCase, value: Uint8Array, info: AuthInfo | undefined): Response {
    const { auth, store } = this.#machine;
    // A simple token lives from the moment at which it is applied, so an old login would revive it.
    const isSimpleLogin = kind === "authenticate" && auth.tokens.wantsPrefix;
    if (isSimpleLogin && this.#machine.isLongPast?.(this.#consistentIndex + 1) === true)
      throw errors.timeout();
    const encode = applyAuth(auth, kind, { value, info, index: this.#consistentIndex });
    return answer(store.currentRevision, encode);
  }

  #changed({ response, changes }: KvOutcome): Response {
    publishChanges(this.#machine, changes);
    return response;
  }

  #compact(revision: number): Response {
    const { store, effects } = this.#machine;
    this.#machine.beforeCompaction?.(revision);
    const response = applyCompaction(store, revision);
    effects.compactionAccepted(revision);
    return response;
  }

  /**
   * Runs a request that passed the quota check when it was proposed. If it exceeds the quota now,
   * it is still applied, but its result is the `noSpace` error.
   */
  #withinQuota(bytes: number, run: () => Response): Outcome {
    const isOver = bytes > 0 && this.#machine.isOverQuota(bytes);
    const applied = run();
    return isOver ? errors.noSpace() : applied;
  }
}

const infoOf = (header: RequestHeader | undefined): AuthInfo | undefined =>
  header === undefined ? undefined : { username: header.username, revision: header.authRevision };

/**
 * Accepts a compaction, which makes older revisions unreadable (apply/backend.go Compaction). The
 * records are deleted later, by `store.compacting`.
 * @throws compacted, futureRev
 */
export function applyCompaction(store: Store, revision: number): KvResponse {
  store.compact(revision);
  // etcd reads the header's revision with a range, which its metrics count.
  store.counts.ranges++;
  return { revision: store.currentRevision, body: undefined };
}
