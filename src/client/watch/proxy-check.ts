// Watches with a token behind Go's grpc-proxy. That proxy runs all clients' watches on one stream to a
// member, with the token of the watch that opened it. Once that token is invalid, the member refuses new
// and resumed watches. The proxy tells nobody, and attaches later watches of the same range to the dead one
// until its last client has left (grpcproxy/watch_broadcast.go, watcher.go).
import { Code } from "../../core/errors/index.ts";
import {
  CallError,
  type Cancel,
  isSimpleToken,
  isStaleToken,
  methods,
  unref,
  type Wire,
} from "../wire/index.ts";
import type { WatchIds } from "./watch-ids.ts";

const checkMs = 2000;
/** How long a client has no watches after a lost token. Every other client leaves its own meanwhile. */
export const absenceMs = 2.5 * checkMs;
/** A create request counts as dropped after this many checks in a row in which only reads were answered. */
const silentChecksMax = 3;

export interface ProxyCheckDeps {
  readonly wire: Wire;
  readonly ids: WatchIds;
  /** A key that the user may read, or undefined while the stream is at no healthy member. */
  readonly key: () => Uint8Array | undefined;
  /** The member has forgotten its tokens, as after a restart, so the proxy's watches are dead. */
  readonly onTokenLost: () => void;
  /** The stream's watches go on, but it creates no more. */
  readonly onCreateDropped: (error: CallError) => void;
}

/** Checks one gRPC stream with small reads, which also keep a simple token from expiring. */
export class ProxyCheck {
  readonly #deps: ProxyCheckDeps;
  readonly #stopped = new AbortController();
  #cancel: Cancel | undefined;
  /** The token at the stream's first answer. */
  #token: string | undefined;
  #silentChecks = 0;

  constructor(deps: ProxyCheckDeps) {
    this.#deps = deps;
    this.#schedule();
  }

  /** Notes the answer to a create request. */
  answered(): void {
    this.#token ??= this.#deps.wire.token;
    this.#silentChecks = 0;
  }

  stop(): void {
    this.#cancel?.();
    this.#stopped.abort();
  }

  #schedule(): void {
    const { wire, ids } = this.#deps;
    // Only Go's proxy ignores ids. An empty token means that auth is off.
    if (ids.areKept === true || wire.token === "" || this.#stopped.signal.aborted) return;
    const run = (): void => void this.#check().then(() => this.#schedule());
    this.#cancel = wire.host.after(checkMs, run, unref);
  }

  async #check(): Promise<void> {
    const { wire, ids, onTokenLost, onCreateDropped } = this.#deps;
    const { signal } = this.#stopped;
    const key = this.#deps.key();
    if (key === undefined || ids.areKept === true || !wire.token) return;
    // The proxy would answer a serializable read from its cache.
    const failure = await wire
      .call(methods.range, { key, countOnly: true }, { signal, timeoutMs: absenceMs })
      .then(
        () => undefined,
        (error: CallError) => error,
      );
    if (signal.aborted) return;
    const isLost = wire.token !== this.#token || isStaleToken(failure?.message ?? "");
    // A JWT expires by its age, which leaves the running watches alive.
    if (ids.areKept === false && isLost && isSimpleToken(this.#token)) return onTokenLost();
    this.#silentChecks = failure === undefined && ids.isCreating ? this.#silentChecks + 1 : 0;
    if (this.#silentChecks === silentChecksMax && !ids.areKept) onCreateDropped(droppedError());
  }
}

const droppedError = (): CallError =>
  new CallError(
    Code.FailedPrecondition,
    "reads succeed, but the watch is not created: if this is Go's grpc-proxy, its token has expired and it needs a restart",
    { path: methods.watch.path },
  );
