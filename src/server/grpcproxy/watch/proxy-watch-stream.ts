import {
  Code,
  isRevocation,
  revocationRevision,
  watchCancelReasons,
} from "../../../core/errors/index.ts";
import * as proto from "../../../core/proto/index.ts";
import type { ByteAccount } from "../../../io/byte-account/index.ts";
import { type RequestSink, type ServerCall, whenCancelled } from "../../../io/grpc/index.ts";
import type { CallStatus } from "../../../io/grpc-client/index.ts";
import type { Cancel, Clock } from "../../../io/host/index.ts";
import { isMemberLost, type Metadata, metadataOf, statusOf, type Upstream } from "../upstream.ts";
import type { EventBatch } from "./event-batch.ts";
import type { WatchGroups } from "./groups.ts";
import type { Logins } from "./logins.ts";
import { Outbox } from "./outbox.ts";
import { UpstreamStream } from "./upstream-stream.ts";
import { Watcher, type WatcherOwner } from "./watcher.ts";

/** The interval for checking watchers that are parked or behind. It doubles each time. */
const pollMsMin = 100;
const pollMsMax = 2000;
/** A stream ends when no member has accepted its watchers for this long. */
const resumeMsMax = 10_000;
/** The most pending progress requests. Further ones get no response of their own. */
const progressOwedMax = 100;

const noWatcher = proto.watchIdField(-1n);
const memberBehind = {
  code: Code.Unavailable,
  message: "the member's revision is lower than the one this watch has seen",
};

/**
 * The most streams to members that stay open while paused. Each may buffer its whole flow-control
 * window, so further ones are closed and their watchers parked.
 */
const pausedStreamsMax = 16;

export interface WatchDeps {
  readonly upstream: Upstream;
  readonly groups: WatchGroups;
  readonly logins: Logins;
  readonly account: ByteAccount;
  /** The streams whose clients do not read. */
  readonly blocked: Set<object>;
  readonly clock: Clock;
}

/**
 * One Watch stream of a client.
 *
 * Each watcher starts on this client's own stream to a member, where the member checks its
 * permissions and sends its history. It then joins a shared watcher if there is one. It returns to
 * the client's own stream when the client falls behind or the member is lost. Requests are handled
 * one at a time.
 */
export class ProxyWatchStream implements RequestSink, WatcherOwner {
  readonly metadata: Metadata;
  readonly caller: string;
  readonly #call: ServerCall;
  readonly #groups: WatchGroups;
  readonly #blocked: Set<object>;
  readonly #clock: Clock;
  readonly #own: UpstreamStream;
  readonly #outbox: Outbox;
  readonly #watchers = new Map<bigint, Watcher>();
  readonly #parked = new Set<Watcher>();
  /** Watchers on the own stream that have a group to join. */
  readonly #joining = new Set<Watcher>();
  #nextId = 0n;
  /** The newest header from a member, for the responses that the proxy makes. */
  #header = proto.makeResponseHeader({});
  #isBusy = false;
  #isClosed = false;
  #progress: { readonly revision: number; readonly owed: number } | undefined;
  #failingSinceMs: number | undefined;
  #poll: { readonly atMs: number; readonly cancel: Cancel } | undefined;
  #pollMs = pollMsMin;

  constructor({ upstream, groups, logins, account, blocked, clock }: WatchDeps, call: ServerCall) {
    this.#call = call;
    this.#groups = groups;
    this.#blocked = blocked;
    this.#clock = clock;
    this.metadata = metadataOf(call);
    this.caller = logins.callerOf(this.metadata);
    this.#own = new UpstreamStream(upstream, this.metadata);
    this.#outbox = new Outbox(call, account, () => this.#onFlowChange());
    whenCancelled(call, () => {
      this.#close();
      this.#outbox.clear();
    });
  }

  message(bytes: Uint8Array): void {
    try {
      const union = proto.decodeWatchRequest(bytes).requestUnion;
      if (union?.case === "createRequest") this.#create(union.value, proto.exactWatchId(bytes));
      else if (union?.case === "cancelRequest") this.#cancel(proto.exactWatchId(bytes));
      else if (union?.case === "progressRequest") this.#requestProgress();
    } catch (error) {
      this.#end(statusOf(error));
    }
  }

  /** The watchers live on until the call ends. */
  halfClose(): void {}

  deliver(watcher: Watcher, batch: EventBatch): void {
    this.#send(watcher, batch, batch.from(watcher.nextRevision));
  }

  #send(watcher: Watcher, batch: EventBatch, fragments: readonly Uint8Array[]): void {
    if (!this.#outbox.hasRoomFor(fragments)) {
      watcher.nextRevision = Math.max(watcher.nextRevision, batch.firstRevision);
      this.#park(watcher);
      return this.#schedulePoll();
    }
    watcher.nextRevision = Math.max(watcher.nextRevision, batch.lastRevision + 1);
    for (const body of fragments) this.#outbox.send(watcher.idField!, body);
  }

  notify(watcher: Watcher, header: proto.ResponseHeader): void {
    if (!watcher.request.progressNotify || this.#outbox.isFull) return;
    if (header.revision >= watcher.through) this.#respond(watcher.idField!, { header });
  }

  tryJoin(watcher: Watcher): void {
    const { source } = watcher;
    if (source.at !== "own" || source.upstream.createdRevision === undefined) return;
    // A blocked client does not join, because it would have to leave the group at once.
    const outcome = this.#outbox.isBlocked ? "behind" : this.#groups.join(watcher, source.upstream);
    if (outcome === "joined" || outcome === "alone") this.#joining.delete(watcher);
    else if (!this.#joining.has(watcher)) {
      this.#joining.add(watcher);
      this.#pollSoon();
    }
  }

  onSharedLost(watcher: Watcher): void {
    this.#park(watcher);
    this.#pollSoon();
  }

  onRevoked(watcher: Watcher, response: proto.WatchResponse): void {
    const { cancelReason } = response;
    const compactRevision = Math.max(response.compactRevision, watcher.through + 1);
    this.#detach(watcher, "ended");
    const header = { ...this.#header, revision: revocationRevision(watcher.request) };
    this.#respond(watcher.idField!, { header, canceled: true, compactRevision, cancelReason });
  }

  #create(request: proto.WatchCreateRequest, id: bigint): void {
    this.#setBusy(true);
    this.#watchOnOwn(new Watcher(this, request, id), request.startRevision);
  }

  #watchOnOwn(watcher: Watcher, startRevision: number): void {
    this.#parked.delete(watcher);
    const isResumed = watcher.idField !== undefined;
    const upstream = this.#own.watch(watcher.requestFrom(startRevision), {
      onCreated: (header) => this.#onCreated(watcher, header),
      onBatch: (batch) => {
        // The member sends what a resumed watcher has missed in batches. The client did not ask for
        // history, so it gets one response for each revision.
        if (isResumed) this.#send(watcher, batch, batch.splitFrom(watcher.nextRevision));
        else this.deliver(watcher, batch);
        if (this.#joining.has(watcher)) this.tryJoin(watcher);
      },
      onNotify: (header) => this.notify(watcher, header),
      onCanceled: (response) => this.#onCanceled(watcher, response, startRevision),
      onLost: (status) => this.#onLost(watcher, status),
    });
    watcher.moveTo({ at: "own", upstream });
  }

  #onCreated(watcher: Watcher, header: proto.ResponseHeader): void {
    const isNew = watcher.idField === undefined;
    // If the member is behind what this watcher has seen, it lags or the cluster was restored.
    // Treat it as lost, so that the client gets an error if this persists.
    const hasAdvanced = watcher.nextRevision > watcher.request.startRevision;
    if (!isNew && hasAdvanced && header.revision < watcher.through) {
      return this.#onLost(watcher, memberBehind);
    }
    this.#header = header;
    if (this.#parked.size === 0) this.#failingSinceMs = undefined;
    if (isNew && this.#watchers.has(watcher.requestedId) && watcher.requestedId !== 0n) {
      this.#detach(watcher, "ended");
      const cancelReason = watchCancelReasons.duplicateId;
      this.#respond(noWatcher, { created: true, canceled: true, cancelReason });
      return this.#setBusy(false);
    }
    if (isNew) this.#accept(watcher, header);
    this.#groups.openShared(watcher);
    this.tryJoin(watcher);
    if (isNew) this.#setBusy(false);
  }

  #accept(watcher: Watcher, header: proto.ResponseHeader): void {
    let id = watcher.requestedId;
    if (id === 0n) {
      while (this.#watchers.has(this.#nextId)) this.#nextId++;
      id = this.#nextId++;
    }
    watcher.idField = proto.watchIdField(id);
    watcher.nextRevision ||= header.revision + 1;
    this.#watchers.set(id, watcher);
    this.#groups.add(watcher);
    this.#respond(watcher.idField, { created: true });
  }

  #onCanceled(watcher: Watcher, response: proto.WatchResponse, startRevision: number): void {
    const { idField } = watcher;
    const { created, compactRevision, cancelReason } = response;
    const isForbidden =
      idField !== undefined && cancelReason === watchCancelReasons.permissionDenied;
    if (isForbidden || isRevocation(response)) return this.onRevoked(watcher, response);
    if (idField !== undefined && created) {
      // The token may have expired since. The client gets a new one when it opens a new stream.
      const message = `the member refused to resume a watch: ${cancelReason}`;
      return this.#end({ code: Code.Unavailable, message });
    }
    const next = watcher.through + 1;
    if (!created && compactRevision > startRevision && compactRevision <= next) {
      return this.#watchOnOwn(watcher, next);
    }
    // As on a member, the id of a compacted watcher stays taken until the client cancels it.
    this.#detach(watcher, "ended");
    this.#respond(idField ?? noWatcher, { ...response, watchId: 0 });
    if (idField === undefined) this.#setBusy(false);
  }

  #onLost(watcher: Watcher, status: CallStatus): void {
    if (this.#isClosed) return;
    this.#park(watcher);
    const nowMs = this.#clock.nowMs();
    if (this.#failingSinceMs === undefined) this.#pollSoon();
    this.#failingSinceMs ??= nowMs;
    if (!isMemberLost(status) || nowMs - this.#failingSinceMs >= resumeMsMax) this.#end(status);
    else this.#schedulePoll();
  }

  #cancel(id: bigint): void {
    const watcher = this.#watchers.get(id);
    if (watcher === undefined) return;
    this.#watchers.delete(id);
    const revision = Math.max(this.#header.revision, watcher.upstream?.through ?? 0);
    this.#detach(watcher, "ended");
    this.#respond(watcher.idField!, { canceled: true, header: { ...this.#header, revision } });
  }

  #park(watcher: Watcher): void {
    this.#detach(watcher, "parked");
    this.#parked.add(watcher);
  }

  #detach(watcher: Watcher, at: "parked" | "ended"): void {
    const { source } = watcher;
    watcher.moveTo({ at });
    this.#parked.delete(watcher);
    this.#joining.delete(watcher);
    if (source.at === "own") this.#own.cancel(source.upstream);
    if (at === "ended") this.#groups.delete(watcher);
    else this.#groups.leaveShared(watcher);
  }

  /**
   * etcd ignores progress requests while a watcher starts at a future revision, so resume one revision
   * early.
   */
  #resumeParked(): void {
    for (const watcher of this.#parked) {
      const { nextRevision, request } = watcher;
      this.#watchOnOwn(watcher, Math.max(request.startRevision, nextRevision - 1));
    }
  }

  /** Asks for the member's revision first, because the progress response must not be older. */
  #requestProgress(): void {
    const watchers = this.#live();
    if (watchers.length === 0) return;
    this.#setBusy(true);
    const stream = watchers.find(({ upstream }) => upstream)?.upstream!.stream ?? this.#own;
    stream.askRevision((header) => {
      if (this.#isClosed) return;
      if (header && watchers.every(({ request }) => request.startRevision <= header.revision)) {
        this.#header = header;
        const owed = Math.min(progressOwedMax, (this.#progress?.owed ?? 0) + 1);
        this.#progress = { revision: header.revision, owed };
        this.#askForProgress();
        this.#pollSoon();
      }
      this.#setBusy(false);
    });
  }

  #askForProgress(): void {
    const streams = new Set(this.#live().map(({ upstream }) => upstream?.stream));
    if (streams.size === 0) this.#progress = undefined;
    for (const stream of streams) stream?.requestProgress(this.#onProgress);
  }

  readonly #onProgress = (): void => {
    for (const watcher of this.#joining) this.tryJoin(watcher);
    if (this.#progress === undefined) return;
    const { revision: asked, owed } = this.#progress;
    const watchers = this.#live();
    const revision = watchers.reduce((low, { through }) => Math.min(low, through), Infinity);
    if (watchers.length === 0 || revision < asked) return;
    this.#progress = undefined;
    const headerAt = (at: number) => ({ header: { ...this.#header, revision: at } });
    // Clients resume after the revision of a progress response, so it must not be below an event.
    const isCommon = watchers.every(({ nextRevision }) => nextRevision - 1 <= revision);
    if (isCommon) {
      for (let sent = 0; sent < owed; sent++) this.#respond(noWatcher, headerAt(revision));
      return;
    }
    for (const { idField, through, request } of watchers) {
      if (through >= request.startRevision) this.#respond(idField!, headerAt(through));
    }
  };

  #live(): Watcher[] {
    return [...this.#watchers.values()].filter(({ source }) => source.at !== "ended");
  }

  #pollSoon(): void {
    this.#pollMs = pollMsMin;
    this.#schedulePoll();
  }

  #schedulePoll(): void {
    const atMs = this.#clock.nowMs() + this.#pollMs;
    if (this.#isClosed || atMs >= (this.#poll?.atMs ?? Infinity)) return;
    this.#poll?.cancel();
    this.#poll = { atMs, cancel: this.#clock.after(this.#pollMs, () => this.#onPoll()) };
  }

  #onPoll(): void {
    this.#poll = undefined;
    this.#pollMs = Math.min(pollMsMax, 2 * this.#pollMs);
    if (this.#outbox.isBlocked) return;
    this.#resumeParked();
    for (const watcher of this.#joining) {
      this.#groups.openShared(watcher);
      this.tryJoin(watcher);
    }
    if (this.#progress !== undefined) this.#askForProgress();
    else if (this.#joining.size > 0) this.#own.requestProgress(this.#onProgress);
    else return;
    this.#schedulePoll();
  }

  #onFlowChange(): void {
    this.#own.setPaused(this.#outbox.isBlocked);
    if (this.#outbox.isBlocked && !this.#isClosed) this.#blocked.add(this);
    else this.#blocked.delete(this);
    if (this.#outbox.isBlocked && (this.#blocked.size > pausedStreamsMax || this.#outbox.isFull)) {
      this.#clock.soon(() => this.#parkOwn());
    }
    if (!this.#outbox.isBlocked && !this.#isClosed) {
      if (this.#failingSinceMs === undefined) this.#resumeParked();
      this.#pollSoon();
    }
    this.#setBusy(this.#isBusy);
  }

  /** Closes a paused stream to a member, which frees what it has buffered. */
  #parkOwn(): void {
    if (!this.#outbox.isBlocked) return;
    for (const watcher of this.#watchers.values()) {
      if (watcher.source.at === "own") this.#park(watcher);
    }
  }

  /** Holds requests back while one is being handled, or while the client does not read. */
  #setBusy(isBusy: boolean): void {
    this.#isBusy = isBusy;
    if (isBusy || this.#outbox.isBlocked) this.#call.pause();
    else this.#call.resume();
  }

  #respond(idField: Uint8Array, fields: Partial<proto.WatchResponse>): void {
    const response = proto.makeWatchResponse({ header: this.#header, ...fields });
    this.#outbox.send(idField, proto.encodeWatchResponse(response));
  }

  #end(status: CallStatus): void {
    this.#close();
    this.#outbox.end(status);
  }

  #close(): void {
    this.#isClosed = true;
    this.#blocked.delete(this);
    this.#poll?.cancel();
    this.#own.close();
    for (const watcher of this.#watchers.values()) this.#detach(watcher, "ended");
    this.#watchers.clear();
    this.#parked.clear();
  }
}
