// All watches of a client on one stream, which begins again where it was when it breaks: at another
// member, with another token, behind another leader.
import { Code, codeName, errors, type EtcdError } from "../../core/errors/index.ts";
import {
  makeWatchCreateRequest,
  type WatchCreateRequest,
  type WatchRequest,
  type WatchResponse,
} from "../../core/proto/codecs/index.ts";
import type { Session } from "../session.ts";
import { type Cancel, CallError, isClosed, methods, type WireStream } from "../wire/index.ts";

/** What the hub wants to know of a watch. */
export interface Watcher {
  /** Without revision and id, which are the hub's. */
  readonly request: Partial<WatchCreateRequest>;
  /** The first revision it has not seen; 0 for whatever comes next. */
  nextRevision: number;
  onCreated(revision: number): void;
  /** Moves `nextRevision` on. False: it holds enough, and will be added again. */
  onEvents(events: readonly Uint8Array[]): boolean;
  /** The final callback. */
  onFailed(error: EtcdError): void;
}

type Stream = WireStream<WatchRequest, WatchResponse>;

/** Between streams that break at once. */
const retryMsMin = 20;
const retryMsMax = 2000;
/** A silent stream is asked how far it is, so that nothing compacted is asked for after a break. */
const progressMs = 60_000;

/** What no other member and no other moment would answer differently. */
const final: ReadonlySet<number> = new Set([
  Code.InvalidArgument,
  Code.PermissionDenied,
  Code.Unimplemented,
  Code.Unauthenticated,
]);

/** A member that loses its leader ends the stream instead of falling silent. */
const metadata = { hasleader: "true" };

export class WatchHub {
  readonly #session: Session;
  /** Active watchers, with their ids on the current stream. */
  readonly #ids = new Map<Watcher, number>();
  readonly #watchers = new Map<number, Watcher>();
  /** Asked for, in order, and not answered. */
  #creating: Watcher[] = [];
  #lastId = 0;
  #stream: Stream | undefined;
  #isRunning = false;
  #cancelProgress: Cancel | undefined;

  constructor(session: Session) {
    this.#session = session;
  }

  /** Starts a watch, or resumes a parked one. */
  add(watcher: Watcher): void {
    this.#ids.set(watcher, 0);
    if (this.#stream !== undefined) this.#create(this.#stream, watcher);
    if (this.#isRunning) return;
    this.#isRunning = true;
    // It tells every watcher of its failures, and never rejects.
    void this.#run();
  }

  remove(watcher: Watcher): void {
    const id = this.#ids.get(watcher);
    if (id === undefined) return;
    this.#ids.delete(watcher);
    this.#watchers.delete(id);
    if (this.#ids.size === 0) this.#release();
    else if (id !== 0) {
      const value = { watchId: id };
      this.#stream?.send({ requestUnion: { case: "cancelRequest", value } });
    }
  }

  async #run(): Promise<void> {
    let failures = 0;
    while (this.#ids.size > 0) {
      try {
        const stream = this.#open();
        for await (const response of stream) {
          failures = 0;
          this.#awaitProgress(stream);
          await this.#received(response);
        }
      } catch (error) {
        const why = error as EtcdError;
        const isNew = renewable.test(why.message) && (await this.#renewToken());
        if (isClosed(why) || (final.has(why.code) && !isNew)) this.#failAll(why);
      }
      const isReleased = this.#stream === undefined;
      this.#close();
      if (this.#ids.size > 0 && !isReleased) await this.#pause(failures++);
    }
    this.#isRunning = false;
  }

  #open(): Stream {
    const stream = this.#session.wire.stream(methods.watch, { metadata });
    this.#stream = stream;
    for (const watcher of this.#ids.keys()) this.#create(stream, watcher);
    this.#awaitProgress(stream);
    return stream;
  }

  #close(): void {
    this.#cancelProgress?.();
    this.#stream?.cancel();
    this.#stream = undefined;
    this.#watchers.clear();
    this.#creating = [];
    for (const watcher of this.#ids.keys()) this.#ids.set(watcher, 0);
  }

  #pause(failures: number): Promise<void> {
    const { host } = this.#session;
    const ms = Math.min(retryMsMin * 2 ** failures, retryMsMax) * (0.5 + host.chance());
    return new Promise((resolve) => {
      host.after(ms, resolve);
    });
  }

  #create(stream: Stream, watcher: Watcher): void {
    // Ids are never reused, so late events of a cancelled watch are dropped.
    const watchId = ++this.#lastId;
    this.#ids.set(watcher, watchId);
    this.#watchers.set(watchId, watcher);
    this.#creating.push(watcher);
    const value = makeWatchCreateRequest({
      ...watcher.request,
      startRevision: watcher.nextRevision,
      progressNotify: true,
      watchId,
    });
    stream.send({ requestUnion: { case: "createRequest", value } });
  }

  async #received(response: WatchResponse): Promise<void> {
    const { created, canceled, watchId, events } = response;
    const revision = response.header?.revision ?? 0;
    // A watch that was refused has no id; answers come in the order of the questions.
    const asked = created ? this.#creating.shift() : undefined;
    const watcher = this.#watchers.get(watchId) ?? (watchId < 0 ? asked : undefined);
    if (canceled) return watcher && this.#canceled(watcher, response);
    if (created) {
      if (watcher?.nextRevision === 0) watcher.nextRevision = revision + 1;
      return watcher?.onCreated(revision);
    }
    if (events.length === 0) return this.#progressed(watcher, watchId, revision);
    if (watcher === undefined) return;
    if (!watcher.onEvents(events)) this.remove(watcher);
  }

  /** An answer without events says that there were none up to its revision. */
  #progressed(watcher: Watcher | undefined, watchId: number, revision: number): void {
    const told = watchId < 0 ? this.#watchers.values() : watcher === undefined ? [] : [watcher];
    // The server wrote this before it knew the watches that it has not confirmed yet.
    const unconfirmed = new Set(this.#creating);
    for (const one of told) {
      if (!unconfirmed.has(one)) one.nextRevision = Math.max(one.nextRevision, revision + 1);
    }
  }

  async #canceled(watcher: Watcher, response: WatchResponse): Promise<void> {
    const { compactRevision, cancelReason } = response;
    if (compactRevision === 0 && renewable.test(cancelReason) && (await this.#renewToken())) {
      // Only a new stream has the new token.
      throw new CallError(Code.Unavailable, "the stream has an old token");
    }
    this.#ids.delete(watcher);
    this.#watchers.delete(response.watchId);
    watcher.onFailed(reasonOf(compactRevision, cancelReason));
    if (this.#ids.size === 0) this.#release();
  }

  /** Closes the unused stream, which would keep the process alive. */
  #release(): void {
    const stream = this.#stream;
    this.#stream = undefined;
    stream?.cancel();
  }

  /** False when there is none to be had; without an answer the next stream will ask again. */
  #renewToken(): Promise<boolean> {
    return this.#session.wire.renewToken().catch((error: unknown) => isRetryable(error));
  }

  #failAll(error: EtcdError): void {
    const all = [...this.#ids.keys()];
    this.#ids.clear();
    for (const watcher of all) watcher.onFailed(error);
  }

  #awaitProgress(stream: Stream): void {
    this.#cancelProgress?.();
    this.#cancelProgress = this.#session.host.after(progressMs, () => {
      stream.send({ requestUnion: { case: "progressRequest", value: {} } });
      this.#awaitProgress(stream);
    });
  }
}

const isRetryable = (error: unknown): boolean => error instanceof CallError && error.isRetryable;

const renewable = new RegExp(
  [errors.invalidAuthToken(), errors.authOldRevision(), errors.userEmpty()]
    .map(({ message }) => message)
    .join("|"),
);

/** The server says it as Go prints a status: `rpc error: code = PermissionDenied desc = …`. */
function reasonOf(compactRevision: number, reason: string): CallError {
  const { path } = methods.watch;
  if (compactRevision > 0) {
    const { code, message } = errors.compacted();
    return new CallError(code, message, { path, compactRevision });
  }
  const [, name, text] = /^rpc error: code = (\w+) desc = (.*)$/s.exec(reason) ?? [];
  const code = Object.values(Code).find((known) => codeName(known) === name);
  return new CallError(code ?? Code.Unknown, text ?? reason, { path });
}
