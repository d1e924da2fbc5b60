// Judges what becomes of the writes of clients that give up, and who holds each lock.
//
// It sees each entry when a member hands it to raft, and tells from its content which client it is for. So it
// does not rely on the member's own idea of a proposal's owner. An entry is late if its call has ended and
// etcd would not have proposed it. A holder may lose its key only to an entry that was not late but was
// delayed on its way, because etcd has that race too (docs/reference/locks.md).
import {
  decodeUtf8,
  encodeUtf8,
  type Id64,
  latin1FromBytes,
  prefixEnd,
} from "../../src/base/index.ts";
import * as proto from "../../src/core/proto/index.ts";
import { type Entry, EntryType } from "../../src/core/raft/index.ts";
import type { CancelReason, ServerCall } from "../../src/io/grpc/index.ts";
import type { EtcdMember } from "../../src/server/member/index.ts";
import { hold } from "../judge/violation.ts";
import type { World } from "../world.ts";
import { writers } from "./methods.ts";

/** A lease's id names its session, and so does each key that ends with that id. */
export const leasesEach = 0x10000n;
export const sessionOf = (lease: Id64): string => `session ${lease / leasesEach}`;

/** A call as its member saw it. */
interface SeenCall {
  readonly path: string;
  readonly arrivedMs: number;
  /** How many proposals its member had opened before. */
  readonly after: number;
  /** The log index of its transaction that has queued its key or found it. */
  queuedIndex?: number;
  hasFailed?: boolean;
  /** Set if its client has left. */
  end?: {
    readonly reason: CancelReason;
    readonly atMs: number;
    readonly term: number;
    readonly appliedIndex: number;
  };
}

interface SeenMember {
  readonly calls: Map<string, SeenCall[]>;
  /** The request ids in the order in which they were taken. */
  readonly opened: Map<Id64, number>;
  leaderlessMs: number;
}

interface Holder {
  readonly name: string;
  readonly key: Uint8Array;
  /** The cluster's revision when it asked. */
  readonly askedAt: number;
  /** It uses no lease again after a call of that lease has failed. */
  readonly isCareful: boolean;
}

interface Written {
  readonly id: Id64;
  /** Undefined for the members' own entries. */
  readonly client: string | undefined;
  readonly isQueueing: boolean;
  /** Whether it deletes a waiter's key only on the condition that an older key exists. */
  readonly sparesHolder?: boolean;
}

export class Judge {
  /** The methods that a client gave up on, and those of which an entry reached raft. */
  readonly abandoned = new Set<string>();
  readonly written = new Set<string>();
  readonly counts = { cleanUps: 0, outlivingRevokes: 0, racesOfEtcd: 0 };
  readonly #world: World;
  readonly #members = new Map<EtcdMember, SeenMember>();
  readonly #callOf = new Map<Id64, SeenCall>();
  /** Why each late entry is late, by its request id. */
  readonly #late = new Map<Id64, string>();
  /** Clean-ups that may reach raft after an outage, and so must never delete a holder's key. */
  readonly #sparing = new Set<Id64>();
  readonly #holders = new Set<Holder>();
  /** The entry that made each revision. */
  readonly #idAt = new Map<number, Id64>();

  constructor(world: World) {
    this.#world = world;
    const { oracle } = world;
    const applied = oracle.applied.bind(oracle);
    oracle.applied = (who, entry) => {
      const [isNew, before] = [entry.index > oracle.lastIndex, this.revision];
      applied(who, entry);
      if (isNew && entry.data.length > 0) this.#committed(entry, before);
    };
  }

  get revision(): number {
    return this.#world.oracle.model.revision;
  }

  get #nowMs(): number {
    return this.#world.loop.nowUs / 1000;
  }

  arrived(client: string, server: EtcdMember, call: ServerCall): void {
    const { calls, opened } = this.#members.get(server) ?? this.#observe(server);
    const seen: SeenCall = { path: call.path, arrivedMs: this.#nowMs, after: opened.size };
    calls.set(client, [...(calls.get(client) ?? []), seen]);
    call.onEnd(({ code }, reason) => {
      seen.hasFailed = code !== 0;
      if (reason === undefined) return;
      const { term, appliedIndex } = server.loop;
      seen.end = { reason, atMs: this.#nowMs, term, appliedIndex };
      this.abandoned.add(call.path);
    });
  }

  /** Call this every few milliseconds. */
  noteOutages(): void {
    for (const [{ loop }, seen] of this.#members)
      if (loop.lacksLeader) seen.leaderlessMs = this.#nowMs;
  }

  /** A client has been told that it holds. Returns the function by which it gives that up. */
  acquired(holder: Holder): () => void {
    const key = decodeUtf8(holder.key)!;
    let heldAt = this.revision;
    while (heldAt >= holder.askedAt && this.#oldest(holder.name, heldAt) !== key) heldAt--;
    hold(heldAt >= holder.askedAt, "a lock goes to the oldest key", () => `${key} never was`);
    if (heldAt === this.revision) this.#holders.add(holder);
    else this.#lost(holder, heldAt + 1);
    return () => void this.#holders.delete(holder);
  }

  /** A late entry is reported last, so that a run can first show what harm it does. */
  finish(): void {
    const [first] = this.#late.values();
    hold(first === undefined, "a write ends with its call", () => first!);
  }

  #oldest(name: string, revision: number): string | undefined {
    const prefix = encodeUtf8(`${name}/`);
    const keys = this.#world.oracle.model.live(prefix, prefixEnd(prefix), revision);
    return keys.toSorted((a, b) => a.create - b.create)[0]?.key;
  }

  #committed(entry: Entry, revisionBefore: number): void {
    const { id, isQueueing } = writtenBy(entry);
    const call = this.#callOf.get(id);
    if (call !== undefined && isQueueing) call.queuedIndex = entry.index;
    if (this.revision === revisionBefore) return;
    this.#idAt.set(this.revision, id);
    for (const holder of this.#holders) {
      if (this.#oldest(holder.name, this.revision) === decodeUtf8(holder.key)) continue;
      this.#holders.delete(holder);
      this.#lost(holder, this.revision);
    }
  }

  #lost({ key, isCareful }: Holder, revision: number): void {
    const id = this.#idAt.get(revision)!;
    const late = this.#late.get(id);
    const call = this.#callOf.get(id);
    // With auth on, etcd's clean-up is refused, so only a delayed release is a race of etcd.
    const isRefusedByEtcd =
      this.#world.oracle.model.auth.now.isEnabled && call?.queuedIndex !== undefined;
    hold(
      late === undefined &&
        !this.#sparing.has(id) &&
        !isCareful &&
        !isRefusedByEtcd &&
        call?.hasFailed === true,
      "a lock has one holder",
      () =>
        `the holder ${decodeUtf8(key)} is deleted at revision ${revision}: ${late ?? "no late write"}`,
    );
    this.counts.racesOfEtcd++;
  }

  #observe(server: EtcdMember): SeenMember {
    const seen: SeenMember = { calls: new Map(), opened: new Map(), leaderlessMs: -Infinity };
    this.#members.set(server, seen);
    const { raft, loop } = server;
    const nextSuffix = loop.ids.nextSuffix.bind(loop.ids);
    loop.ids.nextSuffix = () => {
      const suffix = nextSuffix();
      seen.opened.set(loop.ids.whole(suffix), seen.opened.size);
      return suffix;
    };
    const proposeEntries = raft.proposeEntries.bind(raft);
    raft.proposeEntries = (entries, term) => {
      for (const entry of entries) this.#proposed(server, seen, entry);
      return proposeEntries(entries, term);
    };
    return seen;
  }

  #proposed(server: EtcdMember, member: SeenMember, entry: Entry): void {
    const { id, client, isQueueing, sparesHolder = false } = writtenBy(entry);
    if (sparesHolder) this.#sparing.add(id);
    const order = member.opened.get(id) ?? -1;
    const call = member.calls.get(client ?? "")?.findLast(({ after }) => after <= order);
    if (call === undefined) return;
    const isRepeated = this.#callOf.has(id);
    this.#callOf.set(id, call);
    this.written.add(call.path);
    // No lease is short enough to expire, so every revoke is a client's.
    this.#world.oracle.askedRevokes.add(id);
    const { end, path } = call;
    if (end === undefined) return;
    const hadOutage = server.loop.term !== end.term || member.leaderlessMs > end.atMs;
    const isInTime = sparesHolder || (!isRepeated && !hadOutage);
    if (isInTime && this.#mayOutlive(call, { isQueueing })) return;
    const afterMs = Math.round(this.#nowMs - end.atMs);
    this.#late.set(id, `${client}'s ${path} ended (${end.reason}), and wrote ${afterMs} ms later`);
  }

  /** The exceptions of docs/internals/overload.md and docs/reference/locks.md. */
  #mayOutlive(call: SeenCall, { isQueueing }: { isQueueing: boolean }): boolean {
    const { path, arrivedMs, queuedIndex = Infinity } = call;
    const { reason, appliedIndex } = call.end!;
    if (path.endsWith("/LeaseRevoke")) {
      this.counts.outlivingRevokes++;
      return true;
    }
    if (path.startsWith("/etcdserverpb."))
      return reason === "connection" && this.#nowMs - arrivedMs <= 1000;
    if (isQueueing || queuedIndex > appliedIndex) return false;
    this.counts.cleanUps++;
    return true;
  }
}

function writtenBy({ type, data }: Entry): Written {
  const clientOf = (kind: unknown): string | undefined =>
    writers.find((writer) => writer.kind === kind)?.path;
  if (type === EntryType.EntryConfChange) {
    const change = proto.decodeConfChange(data);
    return { id: change.id, client: clientOf(change.type), isQueueing: false };
  }
  const { header, request } = proto.decodeInternalRaftRequest(data);
  const written = { id: header?.ID ?? 0n, client: clientOf(request?.case), isQueueing: false };
  if (request?.case === "leaseGrant")
    return { ...written, client: sessionOf(proto.decodeLeaseGrantRequest(request.value).ID) };
  if (request?.case === "leaseRevoke")
    return { ...written, client: sessionOf(proto.decodeLeaseRevokeRequest(request.value).ID) };
  const lease = /(?:lock|election)\/([\da-f]{5})/.exec(latin1FromBytes(data))?.[1];
  if (lease === undefined) return written;
  const txn = request?.case === "txn" ? proto.decodeTxnRequest(request.value) : undefined;
  const isQueueing = txn?.failure[0]?.request?.case === "requestRange";
  const sparesHolder = txn?.success[0]?.request?.case === "requestTxn";
  return { ...written, client: sessionOf(BigInt(`0x${lease}`)), isQueueing, sparesHolder };
}
