// Watches that share one gRPC stream. When it breaks, they go on with a new one where they were.
import { Code, codeName, errors } from "../../core/errors/index.ts";
import {
  makeWatchCreateRequest,
  type WatchRequest,
  type WatchResponse,
} from "../../core/proto/codecs/index.ts";
import { rolledBackError } from "../error.ts";
import {
  abortScope,
  type Cancel,
  CallError,
  closedError,
  exponentialBackoffMs,
  isClosed,
  isStaleToken,
  methods,
  sleep,
  unref,
  type Wire,
  type WireStream,
} from "../wire/index.ts";
import { revisionOf } from "./event.ts";
import { findRollback } from "./rollback.ts";
import type { Watcher } from "./watcher.ts";

type Stream = WireStream<WatchRequest, WatchResponse>;

const backoff = { minMs: 40, maxMs: 2000 };
const loginRetryMs = 1000;
/**
 * How often the server is asked for its progress. The answer moves quiet watches past revisions that may
 * be compacted, and a missing answer shows a frozen member.
 */
const progressMs = 5000;

/** Another member, or another attempt, would give the same answer. */
const finalCodes: ReadonlySet<number> = new Set([
  Code.InvalidArgument,
  Code.PermissionDenied,
  Code.FailedPrecondition,
  Code.Unimplemented,
  Code.Unauthenticated,
]);

const isFinal = (error: CallError): boolean =>
  isClosed(error) || finalCodes.has(error.code) || error.message.includes("larger than max");

export class WatchStream {
  readonly #wire: Wire;
  /** Takes over a watch that needs a stream with a newer token. */
  readonly #handOver: (watcher: Watcher) => void;
  /** All watchers, with their ids on the current stream. 0 while they have none. */
  readonly #ids = new Map<Watcher, number>();
  readonly #byId = new Map<number, Watcher>();
  /** The ids of the create requests that have no answer yet, in order. */
  readonly #creating = new Set<number>();
  /** Resumed watchers whose history has not been compared with the cluster's. */
  readonly #unverified = new Set<Watcher>();
  readonly #ended: ReturnType<typeof abortScope>;
  #lastId = 0;
  #stream: Stream | undefined;
  /** Set once the server has refused this stream's token. Resolves with an error if there is no other. */
  #login: Promise<CallError | undefined> | undefined;
  #cancelProgress: Cancel | undefined;

  constructor(wire: Wire, first: Watcher, handOver: (watcher: Watcher) => void) {
    this.#wire = wire;
    this.#handOver = handOver;
    this.#ended = abortScope(wire.host, [wire.closed]);
    this.#ids.set(first, 0);
  }

  /** False after the last watcher has left, and when the token has expired. */
  get acceptsWatchers(): boolean {
    return this.#ids.size > 0 && this.#login === undefined;
  }

  /** True if the watch is open at a member that is not known to be down. */
  isHealthy(watcher: Watcher): boolean {
    const id = this.#ids.get(watcher) ?? 0;
    return id !== 0 && !this.#creating.has(id) && this.#stream?.isHealthy === true;
  }

  add(watcher: Watcher): void {
    this.#ids.set(watcher, 0);
    if (this.#stream !== undefined) this.#create(this.#stream, watcher);
  }

  remove(watcher: Watcher): void {
    const watchId = this.#ids.get(watcher);
    if (watchId === undefined) return;
    this.#ids.delete(watcher);
    this.#byId.delete(watchId);
    this.#unverified.delete(watcher);
    // An unused stream would keep the process alive.
    if (this.#ids.size === 0) this.#ended.abort();
    else if (watchId !== 0) {
      this.#stream?.send({ requestUnion: { case: "cancelRequest", value: { watchId } } });
    }
  }

  requestProgress(): void {
    this.#stream?.send({ requestUnion: { case: "progressRequest", value: {} } });
  }

  /** Runs until the last watcher has left. It reports failures to the watchers, and never rejects. */
  async run(): Promise<void> {
    const { host } = this.#wire;
    const { signal } = this.#ended;
    for (let failures = 0; !signal.aborted; failures++) {
      try {
        for await (const response of this.#open()) {
          failures = 0;
          if (response.created && !response.canceled) await this.#created(response);
          else this.#received(response);
        }
      } catch (error) {
        if (!signal.aborted) await this.#broken(error as CallError);
      }
      this.#close();
      await sleep(host, exponentialBackoffMs(failures, backoff, host.random), signal);
    }
    this.#fail([...this.#ids.keys()], closedError());
  }

  #open(): Stream {
    const stream = this.#wire.stream(methods.watch, { signal: this.#ended.signal, failover: true });
    this.#stream = stream;
    this.#login = undefined;
    for (const watcher of this.#ids.keys()) this.#create(stream, watcher);
    this.#scheduleProgress();
    return stream;
  }

  #close(): void {
    this.#cancelProgress?.();
    this.#stream?.cancel();
    this.#stream = undefined;
    const created = [...this.#byId].filter(([id]) => !this.#creating.has(id));
    this.#byId.clear();
    this.#creating.clear();
    for (const watcher of this.#ids.keys()) this.#ids.set(watcher, 0);
    if (this.#wire.closed.aborted) return;
    for (const [, watcher] of created) watcher.onInterrupted();
  }

  async #broken(error: CallError): Promise<void> {
    const final = isStaleToken(error.message) ? await this.#logIn(error) : error;
    if (final === undefined || this.#wire.isTransient(final)) return;
    if (isFinal(final)) this.#fail([...this.#ids.keys()], final);
  }

  /** Returns undefined if a new stream is worth a try, or else the error for the watchers. */
  async #logIn(refusal: CallError): Promise<CallError | undefined> {
    const error = await this.#wire.renewToken().then(
      (isRenewed) => (isRenewed ? undefined : refusal),
      (failure: CallError) => failure,
    );
    if (!this.#wire.isTransient(error)) return error;
    await sleep(this.#wire.host, loginRetryMs, this.#ended.signal);
    return undefined;
  }

  #create(stream: Stream, watcher: Watcher): void {
    // Ids are never reused, so late events of a canceled watch are dropped.
    const watchId = ++this.#lastId;
    this.#ids.set(watcher, watchId);
    this.#byId.set(watchId, watcher);
    this.#creating.add(watchId);
    if ((watcher.seen?.revision ?? 0) > 0) this.#unverified.add(watcher);
    const startRevision = watcher.nextRevision;
    const value = makeWatchCreateRequest({ ...watcher.request, startRevision, watchId });
    stream.send({ requestUnion: { case: "createRequest", value } });
  }

  /** Answers come in the order of the requests. That of a refused watch has no id. */
  #takeCreating(): Watcher | undefined {
    const [id = 0] = this.#creating;
    this.#creating.delete(id);
    return this.#byId.get(id);
  }

  async #created(response: WatchResponse): Promise<void> {
    this.#wire.tokenAccepted();
    const watcher = this.#takeCreating();
    if (watcher === undefined) return;
    // No further response is read meanwhile, so no event of another history is delivered.
    if (this.#unverified.has(watcher)) await this.#verify(watcher.request.key!);
    if (!this.#ids.has(watcher)) return;
    const revision = response.header?.revision ?? 0;
    if (watcher.nextRevision === 0) watcher.nextRevision = revision + 1;
    watcher.seen?.note(response);
    watcher.onCreated(revision);
  }

  async #verify(key: Uint8Array): Promise<void> {
    const watchers = [...this.#unverified];
    const histories = watchers.map(({ seen }) => seen!);
    const evidence = await findRollback(this.#wire, histories, { key, signal: this.#ended.signal });
    for (const watcher of watchers) this.#unverified.delete(watcher);
    if (evidence !== undefined) this.#fail(watchers, rolledBackError(evidence));
  }

  #received(response: WatchResponse): void {
    const { created, canceled, watchId, events } = response;
    const watcher = created ? this.#takeCreating() : this.#byId.get(watchId);
    if (canceled) return watcher && this.#canceled(watcher, response);
    if (events.length === 0) return this.#progressed(response);
    if (watcher === undefined) return;
    // A revision's events arrive together, so resume at the next revision.
    watcher.nextRevision = revisionOf(events.at(-1)!) + 1;
    watcher.seen?.note(response);
    if (!watcher.onEvents(response)) this.remove(watcher);
  }

  /** An answer without events says that there were none up to its revision. */
  #progressed(response: WatchResponse): void {
    const { watchId, header } = response;
    for (const id of watchId < 0 ? [...this.#byId.keys()] : [watchId]) {
      const watcher = this.#byId.get(id);
      // The server wrote this before it knew the watches that it has not confirmed yet.
      if (watcher === undefined || this.#creating.has(id)) continue;
      watcher.nextRevision = Math.max(watcher.nextRevision, (header?.revision ?? 0) + 1);
      watcher.seen?.note(response);
      watcher.onProgress(response);
    }
  }

  #canceled(watcher: Watcher, response: WatchResponse): void {
    const error = cancelError(response);
    this.#byId.delete(this.#ids.get(watcher)!);
    this.#ids.set(watcher, 0);
    if (!isStaleToken(response.cancelReason)) return this.#fail([watcher], error, response);
    // A stream keeps the token it began with. The watches that run on it stay, and lose nothing.
    this.#login ??= this.#logIn(error);
    void this.#login.then((final) => {
      if (this.#ids.get(watcher) !== 0) return;
      if (final !== undefined) return this.#fail([watcher], final, response);
      this.remove(watcher);
      this.#handOver(watcher);
    });
  }

  #fail(watchers: readonly Watcher[], error: CallError, response?: WatchResponse): void {
    for (const watcher of watchers) {
      if (!this.#ids.has(watcher)) continue;
      this.remove(watcher);
      watcher.onFailed(error, response);
    }
  }

  #scheduleProgress(): void {
    const request = (): void => {
      if (this.#stream?.isHealthy === true) this.requestProgress();
      this.#scheduleProgress();
    };
    this.#cancelProgress = this.#wire.host.after(progressMs, request, unref);
  }
}

/** The server words the reason as Go prints a status: `rpc error: code = PermissionDenied desc = …`. */
function cancelError({ compactRevision, cancelReason }: WatchResponse): CallError {
  const { path } = methods.watch;
  if (compactRevision > 0) {
    const { code, message } = errors.compacted();
    return new CallError(code, message, { path, compactRevision });
  }
  const [, name, text] = /^rpc error: code = (\w+) desc = (.*)$/s.exec(cancelReason) ?? [];
  const code = Object.values(Code).find((known) => codeName(known) === name);
  return new CallError(code ?? Code.Unknown, text ?? cancelReason, { path });
}
