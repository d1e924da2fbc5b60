// Detects a member that responds but no longer applies the log, as with a stalled disk. Such a
// member still reports a watch's progress, at its old revision, so a watch alone cannot tell.
//
// The check is a linearizable request, to which a member responds only after it has applied
// everything that was committed before. It is much more patient than a call. Every watching client
// sends it, so an election or a short backlog must not make all of them move and reload their keys.
import type { CallStatus } from "../../io/grpc-client/index.ts";
import { type Cancel, type ClientHost, unref } from "./host.ts";
import { isInterrupted, isStaleToken } from "./retry.ts";

type Metadata = Readonly<Record<string, string>>;

/** The time between two checks on one connection. */
const intervalMs = 10_000;
/** The timers that start a check can fire slightly early, which must not postpone it by a round. */
const slackMs = 500;
/** With etcd's default timeouts, this is how long a member keeps its watches without a leader. */
const lagMsMax = 3000;

export interface LagCheckDeps {
  readonly host: ClientHost;
  /** Returns the same object as long as the token is the same. */
  readonly metadata: () => Metadata;
  /** Sends the linearizable request. */
  readonly ask: (metadata: Metadata, done: (status: CallStatus) => void) => Cancel;
  /** Called when the member has not shown in time that it is up to date. */
  readonly onLate: () => void;
}

export class LagCheck {
  readonly #deps: LagCheckDeps;
  #startedMs = -Infinity;
  /** The metadata with a token that the member has rejected. */
  #rejected: Metadata | undefined;
  #cancelRequest: Cancel | undefined;
  #cancelTimer: Cancel | undefined;

  constructor(deps: LagCheckDeps) {
    this.#deps = deps;
  }

  /** Starts a check, unless the last one is recent. */
  start(): void {
    const { host, ask, onLate } = this.#deps;
    if (host.nowMs() - this.#startedMs < intervalMs - slackMs) return;
    this.#startedMs = host.nowMs();
    const expire = (): void => {
      this.stop();
      onLate();
    };
    this.#cancelTimer = host.after(lagMsMax, expire, unref);
    // A member catches up before it looks at the token, so a rejection proves as much as a success.
    // An expired token is sent only once, because a member logs a warning each time.
    const metadata = this.#deps.metadata();
    this.#cancelRequest = ask(metadata === this.#rejected ? {} : metadata, (status) => {
      this.#cancelRequest = undefined;
      if (isStaleToken(status.message)) this.#rejected = metadata;
      if (!isInterrupted(status)) this.stop();
    });
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#cancelRequest?.();
    this.#cancelTimer = undefined;
    this.#cancelRequest = undefined;
  }
}
