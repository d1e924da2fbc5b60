// The base of all calls. It gets a connection and a token, and retries where that is safe, until the
// deadline or an abort.
import { Code } from "../../core/errors/index.ts";
import type {
  CallEvents,
  CallRequest,
  CallStatus,
  ClientCall,
} from "../../io/grpc-client/index.ts";
import type { Balancer } from "./balancer.ts";
import { abortedError, CallError } from "./call-error.ts";
import type { Credentials } from "./credentials.ts";
import type { Cancel, ClientHost, Connection } from "./host.ts";
import { attemptsMax, backoffMs, isUnserved, mayRepeat, wantsNewToken } from "./retry.ts";

export interface WireCallOptions {
  /** The call ends by itself with DeadlineExceeded. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Asks this one and no other. */
  readonly endpoint?: string | undefined;
  /** Under lower-case names. */
  readonly metadata?: Readonly<Record<string, string>> | undefined;
}

/** One attempt that failed, whether or not another follows. */
export interface AttemptFailure {
  readonly path: string;
  /** Counted from 0. */
  readonly attempt: number;
  /** Undefined when no endpoint could be reached. */
  readonly endpoint: string | undefined;
  readonly code: number;
  readonly message: string;
}

export interface CallDeps {
  readonly host: ClientHost;
  readonly balancer: Balancer;
  readonly credentials: Credentials;
  readonly sendBytesMax: number;
  readonly onAttemptFailed: ((failure: AttemptFailure) => void) | undefined;
  /** Calls that are not over. */
  readonly open: Set<Attempts>;
}

export interface Attempted {
  readonly path: string;
  readonly isRepeatable: boolean;
}

export abstract class Attempts {
  readonly #deps: CallDeps;
  readonly #method: Attempted;
  readonly #options: WireCallOptions;
  readonly #endsMs: number | undefined;
  #cancelDeadline: Cancel | undefined;
  #onAbort: (() => void) | undefined;
  #attempt = 0;
  /** Ends whatever the call waits for between attempts. */
  #cancelWait: Cancel | undefined;
  #usedToken: string | undefined;
  #connection: Connection | undefined;
  #isOver = false;

  constructor(deps: CallDeps, method: Attempted, options: WireCallOptions) {
    this.#deps = deps;
    this.#method = method;
    this.#options = options;
    const { timeoutMs, signal } = options;
    if (timeoutMs !== undefined) {
      this.#endsMs = deps.host.nowMs() + timeoutMs;
      this.#cancelDeadline = deps.host.after(timeoutMs, () => this.#expired());
    }
    if (signal === undefined) return;
    this.#onAbort = () => this.#finish(abortedError(signal, method.path));
    signal.addEventListener("abort", this.#onAbort);
  }

  /** The attempt that is under way. */
  protected call: ClientCall | undefined;
  protected abstract readonly events: Pick<CallEvents, "onMessage" | "onDrain">;
  /** Another attempt would not give the same: something has come already. */
  protected abstract readonly isCommitted: boolean;
  /** Sends what there is to send. */
  protected abstract begun(call: ClientCall): void;
  /** The last thing that happens; undefined after a good end. */
  protected abstract ended(error: CallError | undefined): void;

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Call this once. */
  start(): void {
    this.#deps.open.add(this);
    const { signal } = this.#options;
    if (signal?.aborted === true) return this.#finish(abortedError(signal, this.#method.path));
    this.#next();
  }

  /** Ends the call, and tells `ended`. */
  abandon(error: CallError | undefined): void {
    this.#finish(error);
  }

  #next(): void {
    if (this.#isOver) return;
    const { credentials, balancer } = this.#deps;
    if (credentials.token === undefined) return this.#renewToken();
    const connection = balancer.pick();
    if (connection === undefined) {
      this.#cancelWait = balancer.wait(() => this.#next());
      return;
    }
    this.#connection = connection;
    const events = this.events;
    const call = connection.open(this.#request(), {
      onMessage: (bytes) => events.onMessage(bytes),
      onDrain: () => events.onDrain?.(),
      onEnd: (status) => this.#attempted(status),
    });
    this.call = call;
    this.begun(call);
  }

  #request(): CallRequest {
    const { host, credentials } = this.#deps;
    this.#usedToken = credentials.token;
    const more = this.#options.metadata;
    const metadata =
      more === undefined ? credentials.metadata : { ...credentials.metadata, ...more };
    const { path } = this.#method;
    if (this.#endsMs === undefined) return { path, metadata };
    return { path, metadata, timeoutMs: Math.max(1, this.#endsMs - host.nowMs()) };
  }

  #attempted(status: CallStatus): void {
    this.call = undefined;
    if (this.#isOver) return;
    if (status.code === Code.OK) return this.#finish(undefined);
    this.#report(status);
    if (this.#connection !== undefined && isUnserved(status)) {
      this.#deps.balancer.rest(this.#connection);
    }
    const isLast = this.isCommitted || ++this.#attempt >= attemptsMax;
    if (!isLast && wantsNewToken(status)) {
      if (this.#deps.credentials.canRenew) return this.#renewToken();
      // A user identified by certificate has no token. A retry picks up the new auth revision.
      if (status.message.endsWith("is old")) return this.#again();
    }
    if (!isLast && this.#mayRepeat(status)) return this.#again();
    this.#finish(this.#errorOf(status));
  }

  #mayRepeat(status: CallStatus): boolean {
    const endpoints = this.#deps.balancer.endpoints.length;
    return mayRepeat(status, { isRepeatable: this.#method.isRepeatable, endpoints });
  }

  #again(): void {
    const { host, balancer } = this.#deps;
    const waitMs = backoffMs(this.#attempt, balancer.endpoints.length, () => host.chance());
    if (waitMs === 0) return this.#next();
    this.#cancelWait = host.after(waitMs, () => this.#next());
  }

  #renewToken(): void {
    this.#deps.credentials.renew(this.#usedToken).then(
      () => this.#next(),
      // The call that asked first may have had a shorter deadline than this one.
      (error: CallError) => (error.isRetryable ? this.#next() : this.#finish(error)),
    );
  }

  #expired(): void {
    const message = "context deadline exceeded";
    const { lastError } = this.#deps.balancer;
    const code = Code.DeadlineExceeded;
    if (this.call !== undefined) {
      // A member that hangs answers nothing; a lock or an election may well take longer than this.
      if (this.#connection !== undefined && this.#method.path.startsWith("/etcdserverpb.")) {
        this.#deps.balancer.rest(this.#connection);
      }
      this.#report({ code, message });
      return this.#finish(this.#errorOf({ code, message }));
    }
    const why =
      lastError === undefined
        ? `${message} while waiting for connections to become ready`
        : `latest balancer error: ${lastError}`;
    this.#connection = undefined;
    this.#report({ code, message: why });
    const { path } = this.#method;
    this.#finish(new CallError(code, message, { path, isRetryable: true, cause: new Error(why) }));
  }

  #errorOf(status: CallStatus): CallError {
    return new CallError(status.code, status.message, {
      path: this.#method.path,
      endpoint: this.#connection?.endpoint.text,
      isRetryable: this.#mayRepeat(status) || wantsNewToken(status),
    });
  }

  #report({ code, message }: CallStatus): void {
    const endpoint = this.#connection?.endpoint.text;
    const { path } = this.#method;
    this.#deps.onAttemptFailed?.({ path, attempt: this.#attempt, endpoint, code, message });
  }

  #finish(error: CallError | undefined): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#deps.open.delete(this);
    this.#cancelDeadline?.();
    this.#cancelWait?.();
    if (this.#onAbort !== undefined) {
      this.#options.signal?.removeEventListener("abort", this.#onAbort);
    }
    const { call } = this;
    this.call = undefined;
    call?.cancel();
    this.ended(error);
  }
}
