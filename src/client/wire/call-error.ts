import { Code, EtcdError } from "../../core/errors/index.ts";

export type CallErrorDetails = Partial<
  Pick<
    CallError,
    | "path"
    | "endpoint"
    | "isRetryable"
    | "isOutcomeUnknown"
    | "compactRevision"
    | "key"
    | "cause"
    | "issues"
  >
>;

/**
 * The error of a failed call, exported as `EtcdError`. `code` is the gRPC status code, and
 * `message` is the server's exact text. `cause` contains the reason for an abort, or why no member
 * could be reached.
 */
export class CallError extends EtcdError {
  static {
    Object.defineProperty(this, "name", { value: "EtcdError" });
  }

  /** True if making the same call again is safe and may succeed. */
  readonly isRetryable: boolean;
  /** True if the call was a write that may have been applied, or may still be. */
  readonly isOutcomeUnknown: boolean;
  /** The gRPC method, such as `/etcdserverpb.KV/Put`. */
  readonly path: string | undefined;
  /** The endpoint of the last attempt, if there was one. */
  readonly endpoint: string | undefined;
  /** The oldest remaining revision, if a watch's history was compacted. */
  readonly compactRevision: number | undefined;
  /** The key that the error is about, if a stored value was invalid or a key blocks a lock. */
  readonly key: string | undefined;
  readonly #issues: CallError["issues"];

  constructor(code: number, message: string, details: CallErrorDetails = {}) {
    super(code as Code, message);
    this.isRetryable = details.isRetryable ?? false;
    this.isOutcomeUnknown = details.isOutcomeUnknown ?? false;
    this.path = details.path;
    this.endpoint = details.endpoint;
    this.compactRevision = details.compactRevision;
    this.key = details.key;
    this.#issues = details.issues;
    const { cause } = details;
    if (cause === undefined) return;
    if (details.issues === undefined) this.cause = cause;
    // It may quote the refused value, and Node does not call a getter when it prints an error.
    else Object.defineProperty(this, "cause", { get: () => cause, configurable: true });
  }

  /**
   * The validator's messages, if a schema or codec refused a value. They may quote secrets, so Node
   * does not print them with the error.
   */
  get issues():
    | readonly { readonly message: string; readonly path: readonly string[] }[]
    | undefined {
    return this.#issues;
  }

  /** Returns a copy with the given details replaced. */
  with(details: CallErrorDetails): CallError {
    const { isRetryable, isOutcomeUnknown, path, endpoint, compactRevision, key, cause } = this;
    const own = { isRetryable, isOutcomeUnknown, path, endpoint, compactRevision, key, cause };
    return new CallError(this.code, this.message, { ...own, issues: this.#issues, ...details });
  }
}

/** Gives an error the caller's stack. */
export function withCallerStack(error: CallError): CallError {
  Error.captureStackTrace(error, withCallerStack);
  return error;
}

/** Returns DeadlineExceeded for a signal that timed out, and Canceled for any other abort. */
export function abortedError(signal: AbortSignal, path?: string): CallError {
  const reason: unknown = signal.reason;
  if (isClosed(reason)) return closedError();
  // Avoid instanceof, because a test runner's sandbox has its own Error class.
  const isTimeout = (reason as Error | undefined)?.name === "TimeoutError";
  return new CallError(
    isTimeout ? Code.DeadlineExceeded : Code.Canceled,
    isTimeout ? "context deadline exceeded" : "context canceled",
    { path, cause: reason },
  );
}

/** The cause of a call that timed out because the TLS handshake has failed with every endpoint. */
export class HandshakeError extends Error {}

/**
 * Explains why a call that timed out never got a connection, such as a closed port or a rejected
 * certificate.
 */
export function connectionFailureOf(error: unknown): string | undefined {
  if (!(error instanceof Error) || !(error.cause instanceof Error)) return undefined;
  const pattern = /desc = "(?:transport: )?(?:Error while dialing: )?(.*)"$/s;
  const why = pattern.exec(error.cause.message)?.[1];
  return why === undefined ? undefined : `no endpoint could be reached: ${why.trim()}`;
}

const closing = "grpc: the client connection is closing";

export const closedError = (): CallError => new CallError(Code.Canceled, closing);

/** True if the error says that the client was closed. */
export const isClosed = (error: unknown): boolean =>
  error instanceof CallError && error.message === closing;
