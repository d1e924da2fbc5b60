import { latin1FromBytes, openEnd, ownBytes } from "../../../base/index.ts";
import { Code, errors, EtcdError } from "../../../core/errors/index.ts";
import * as proto from "../../../core/proto/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";
import { intervalOf, type KeyRange, withPrefix } from "../kv/key-ranges.ts";
import { sleep } from "../kv/unary.ts";
import { Lru } from "../lru.ts";
import type { ProxyMeters } from "../metrics.ts";
import { callMethod, type Upstream } from "../upstream.ts";
import { UpstreamStream } from "../watch/upstream-stream.ts";
import { isRevoked, markerEvents, releaseTxn } from "./markers.ts";

/** The most owned keys. Beyond it, the least recently read are given up. */
const ownedKeysMax = 10_000;
const ownedBytesMax = 64 * 1024 * 1024;
/** No key is taken while this many markers wait to be deleted. */
const releasesMax = 1000;
/** A key that was given up is not taken again for this long, so that its writer gets through. */
const revokeBackoffMs = 2000;
const retryMs = 500;

/** A key that this proxy owns, or is trying to take. */
export interface OwnedKey {
  readonly name: string;
  readonly marker: Uint8Array;
  /** The revision that created the marker. Zero while the key is being taken. */
  markerRevision: number;
  /** Each marker of this key that was created up to this revision is deleted or revoked. */
  lostRevision: number;
  /**
   * The key as last read. It is current only if no write is in flight, and none has a newer
   * revision.
   */
  state: proto.RangeResponse | undefined;
  writesUnderWay: number;
  lastWriteRevision: number;
}

export interface LeasingDeps {
  readonly upstream: Upstream;
  readonly prefix: Uint8Array;
  readonly session: LeasingSession;
  readonly clock: Clock;
  readonly meters: ProxyMeters;
}

/** The keys that this proxy owns. It forgets a key before it deletes the key's marker. */
export class OwnedKeys {
  readonly #deps: LeasingDeps;
  readonly #keys = new Lru<OwnedKey>({
    entriesMax: ownedKeysMax,
    bytesMax: ownedBytesMax,
    onEvict: (owned) => this.release(owned),
  });
  readonly #releasedMs = new Lru<number>({ entriesMax: ownedKeysMax, bytesMax: ownedBytesMax / 8 });
  /** The markers that are being deleted, by the revision that created them. */
  readonly #releasing = new Set<number>();
  readonly #stream: UpstreamStream;

  constructor(deps: LeasingDeps) {
    this.#deps = deps;
    this.#stream = new UpstreamStream(deps.upstream, {});
  }

  get(key: Uint8Array): OwnedKey | undefined {
    return this.#keys.get(latin1FromBytes(key));
  }

  within(range: KeyRange): OwnedKey[] {
    const { start, end } = intervalOf(range);
    if ((range.rangeEnd?.length ?? 0) > 0) {
      return this.#keys.values().filter(({ name }) => start <= name && name < end);
    }
    const owned = this.#keys.peek(start);
    return owned === undefined ? [] : [owned];
  }

  /** Returns the key's current state, if the proxy knows it. */
  current(key: Uint8Array): proto.RangeResponse | undefined {
    const owned = this.get(key);
    if (owned?.state === undefined || owned.writesUnderWay > 0) return undefined;
    return revisionOf(owned.state) >= owned.lastWriteRevision ? owned.state : undefined;
  }

  /** Notes that the key is being taken. Returns undefined if it should not be taken now. */
  reserve(key: Uint8Array): OwnedKey | undefined {
    const { clock, prefix } = this.#deps;
    const name = latin1FromBytes(key);
    const releasedMs = this.#releasedMs.peek(name) ?? -Infinity;
    if (clock.nowMs() - releasedMs < revokeBackoffMs) return undefined;
    if (this.#releasing.size >= releasesMax || name.startsWith(latin1FromBytes(prefix))) {
      return undefined;
    }
    const marker = withPrefix(prefix, { key }).key;
    const unknown = { markerRevision: 0, lostRevision: 0, state: undefined, lastWriteRevision: 0 };
    const owned = { name, marker, writesUnderWay: 0, ...unknown };
    this.#keys.set(name, owned, marker.length);
    this.#count();
    return owned;
  }

  /** Notes that the marker was created. The key may have been revoked in the meantime. */
  acquired(owned: OwnedKey, state: proto.RangeResponse): void {
    owned.markerRevision = revisionOf(state);
    if (this.#keys.peek(owned.name) === owned && !isLost(owned)) this.update(owned, state);
    else this.release(owned);
  }

  /** Keeps a state that was read while the key was owned. */
  update(owned: OwnedKey, state: proto.RangeResponse): void {
    if (this.#keys.peek(owned.name) !== owned) return;
    if (owned.state !== undefined && revisionOf(owned.state) > revisionOf(state)) return;
    const [record] = state.kvs;
    if (record !== undefined && proto.decodeKeyValue(record).lease !== 0n)
      return this.release(owned);
    owned.state = { ...state, kvs: state.kvs.map(ownBytes) };
    this.#keys.set(owned.name, owned, owned.marker.length + (record?.length ?? 0));
  }

  release(owned: OwnedKey): void {
    this.#forget(owned);
    const { marker: key, markerRevision: createRevision } = owned;
    if (createRevision > 0) void this.deleteMarker({ key, createRevision });
  }

  /**
   * Deletes this proxy's marker for a key that it does not own any more. It retries until the session
   * ends.
   */
  async deleteMarker(marker: Pick<proto.KeyValue, "key" | "createRevision">): Promise<void> {
    const { session, clock } = this.#deps;
    const { createRevision } = marker;
    if (this.#releasing.has(createRevision)) return;
    this.#releasing.add(createRevision);
    const [request, lease] = [releaseTxn(marker), session.lease];
    while (session.lease === lease && !session.isClosed) {
      try {
        await session.ask("/etcdserverpb.KV/Txn", request);
        break;
      } catch {
        await sleep(clock, retryMs);
      }
    }
    this.#releasing.delete(createRevision);
  }

  /** Forgets all keys. Markers that remain are deleted when a writer revokes them. */
  clear(): void {
    this.#keys.clear();
    this.#count();
  }

  /** Follows all markers until the session is closed, and gives up the keys that writers ask for. */
  async followMarkers(): Promise<void> {
    const { session, clock } = this.#deps;
    while (!session.isClosed) {
      if (session.isValid) await this.#watchMarkers();
      await sleep(clock, session.isValid ? retryMs : retryMs / 5);
    }
  }

  close(): void {
    this.#stream.close();
  }

  #watchMarkers(): Promise<void> {
    const all = withPrefix(this.#deps.prefix, { key: new Uint8Array(0), rangeEnd: openEnd });
    return new Promise((resolve) => {
      const watcher = this.#stream.watch(proto.makeWatchCreateRequest(all), {
        onCreated: () => {
          this.#readMarkers(all).catch((error: unknown) => {
            if (!(error instanceof EtcdError)) throw error;
            this.#stream.cancel(watcher);
            resolve();
          });
        },
        onBatch: ({ fragments }) => {
          for (const { isDeleted, marker } of markerEvents(fragments)) {
            if (isDeleted) this.#onLost(marker.key, marker.modRevision);
            else this.#onMarker(marker);
          }
        },
        onCanceled: () => resolve(),
        onLost: () => resolve(),
      });
    });
  }

  /** Catches up with what happened to the markers while they were not watched. */
  async #readMarkers(all: KeyRange): Promise<void> {
    const request = proto.encodeRangeRequest(proto.makeRangeRequest(all));
    const answer = proto.decodeRangeResponse(
      await this.#deps.session.ask("/etcdserverpb.KV/Range", request),
    );
    const markers = answer.kvs.map((record) => proto.decodeKeyValue(record));
    const existing = new Map(markers.map((one) => [latin1FromBytes(one.key), one]));
    for (const { marker } of this.#keys.values()) {
      const found = existing.get(latin1FromBytes(marker));
      this.#onLost(marker, found === undefined ? revisionOf(answer) : found.createRevision - 1);
    }
    for (const marker of markers) this.#onMarker(marker);
  }

  #onMarker(marker: proto.KeyValue): void {
    if (marker.lease !== this.#deps.session.lease || !isRevoked(marker)) return;
    this.#onLost(marker.key, marker.createRevision);
    void this.deleteMarker(marker);
  }

  /**
   * Records that a marker is gone. If the key is still being acquired, `acquired` decides later
   * whether that marker was its own.
   */
  #onLost(marker: Uint8Array, revision: number): void {
    const owned = this.#keys.peek(latin1FromBytes(marker.subarray(this.#deps.prefix.length)));
    if (owned === undefined) return;
    owned.lostRevision = Math.max(owned.lostRevision, revision);
    if (isLost(owned)) this.#forget(owned);
  }

  #forget(owned: OwnedKey): void {
    if (this.#keys.peek(owned.name) === owned) this.#keys.delete(owned.name);
    this.#releasedMs.set(owned.name, this.#deps.clock.nowMs());
    this.#count();
  }

  #count(): void {
    this.#deps.meters.leasedKeys = this.#keys.size;
  }
}

const revisionOf = ({ header }: proto.RangeResponse): number => header?.revision ?? 0;
const isLost = ({ markerRevision, lostRevision }: OwnedKey): boolean =>
  markerRevision > 0 && markerRevision <= lostRevision;

/** As in etcd. Writers wait this long for the keys of a proxy that has died. */
const sessionTtlSeconds = 60;
/** A refused renewal is how the proxy learns that authentication was enabled. */
const sessionRenewalMs = 5000;
/** The proxy stops trusting its lease this long before the cluster can expire it. */
const sessionMarginMs = 2000;
const sessionRetryMs = 1000;
const timeoutMs = 5000;

/** The lease that this proxy's markers are attached to. The proxy has no token of its own. */
export class LeasingSession {
  /** Zero while there is none. */
  lease = 0n;
  readonly #upstream: Upstream;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #onSuspended: () => void;
  #validUntilMs = -Infinity;
  #isClosed = false;

  constructor(upstream: Upstream, clock: Clock, log: Log, onSuspended: () => void) {
    this.#onSuspended = onSuspended;
    this.#upstream = upstream;
    this.#clock = clock;
    this.#log = log;
  }

  /** Whether the lease is certain to exist, and callers without a token may read. */
  get isValid(): boolean {
    return !this.#isClosed && this.#clock.nowMs() < this.#validUntilMs;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  ask<Path extends proto.MethodPath>(
    path: Path,
    request: proto.RequestBytes<NoInfer<Path>>,
  ): Promise<proto.ResponseBytes<Path>> {
    return callMethod(this.#upstream, { path, timeoutMs }, request);
  }

  /** Makes the session invalid until its next renewal. No key that was owned can be trusted again. */
  suspend(): void {
    this.#validUntilMs = -Infinity;
    this.#onSuspended();
  }

  /** Keeps a lease until `close`. */
  async run(): Promise<void> {
    let lastError = "";
    while (!this.#isClosed) {
      let pauseMs = sessionRenewalMs;
      try {
        await this.#renew();
        lastError = "";
      } catch (error) {
        if (!(error instanceof EtcdError)) throw error;
        if (isRefusal(error)) this.suspend();
        else pauseMs = sessionRetryMs;
        if (error.message !== lastError)
          this.#log.warn("failed to keep the leasing session alive", { error });
        lastError = error.message;
      }
      await sleep(this.#clock, pauseMs);
    }
  }

  /** Gives up all keys at once, so that writers need not wait for the lease to expire. */
  async close(): Promise<void> {
    this.#isClosed = true;
    if (this.lease === 0n) return;
    try {
      await this.ask(
        "/etcdserverpb.Lease/LeaseRevoke",
        proto.encodeLeaseRevokeRequest({ ID: this.lease }),
      );
    } catch (error) {
      this.#log.warn("failed to revoke the leasing session", { error });
    }
  }

  async #renew(): Promise<void> {
    const sentMs = this.#clock.nowMs();
    let ttl = 0;
    if (this.lease !== 0n) {
      const renewal = proto.encodeLeaseKeepAliveRequest({ ID: this.lease });
      ttl = proto.decodeLeaseKeepAliveResponse(
        await this.ask("/etcdserverpb.Lease/LeaseKeepAlive", renewal),
      ).TTL;
    }
    if (ttl <= 0) {
      this.suspend();
      this.lease = 0n;
      const grant = proto.encodeLeaseGrantRequest({ ID: 0n, TTL: sessionTtlSeconds });
      const granted = proto.decodeLeaseGrantResponse(
        await this.ask("/etcdserverpb.Lease/LeaseGrant", grant),
      );
      [this.lease, ttl] = [granted.ID, granted.TTL];
      this.#log.info("started a leasing session", { "lease-id": granted.ID.toString(16) });
    }
    this.#validUntilMs = sentMs + 1000 * ttl - sessionMarginMs;
  }
}

/** Whether a member refused a call for lack of authentication or permission. */
export const isRefusal = ({ code, message }: EtcdError): boolean =>
  code === Code.PermissionDenied || message === errors.userEmpty().message;
