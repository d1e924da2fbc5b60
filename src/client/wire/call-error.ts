import { Code, EtcdError } from "../../core/errors/index.ts";

export interface CallErrorDetails {
  /** `/etcdserverpb.KV/Put`. */
  readonly path?: string | undefined;
  /** The endpoint that answered, if any. */
  readonly endpoint?: string | undefined;
  readonly isRetryable?: boolean;
  readonly compactRevision?: number | undefined;
  readonly cause?: unknown;
}

/**
 * How a call failed: the gRPC code, the server's exact words, and whether to try again is safe. Programs
 * know it as EtcdError.
 */
export class CallError extends EtcdError {
  static {
    Object.defineProperty(this, "name", { value: "EtcdError" });
  }

  /** The same call may be made again without being carried out twice. */
  readonly isRetryable: boolean;
  readonly path: string | undefined;
  readonly endpoint: string | undefined;
  /** The oldest remaining revision, if a watch's history was compacted. */
  readonly compactRevision: number | undefined;

  constructor(code: number, message: string, details: CallErrorDetails = {}) {
    super(code as Code, message);
    this.isRetryable = details.isRetryable ?? false;
    this.path = details.path;
    this.endpoint = details.endpoint;
    this.compactRevision = details.compactRevision;
    if (details.cause !== undefined) this.cause = details.cause;
  }
}

/** Copies an error with the caller's stack. */
export function located(error: CallError): CallError {
  Error.captureStackTrace(error, located);
  return error;
}

/** What an aborted signal means: its time limit is a deadline, everything else a cancellation. */
export function abortedError(signal: AbortSignal, path?: string): CallError {
  const reason: unknown = signal.reason;
  const isTimeout = reason instanceof Error && reason.name === "TimeoutError";
  return new CallError(
    isTimeout ? Code.DeadlineExceeded : Code.Canceled,
    isTimeout ? "context deadline exceeded" : "context canceled",
    { path, cause: reason },
  );
}

const closing = "grpc: the client connection is closing";

export const closedError = (): CallError => new CallError(Code.Canceled, closing);

/** The client was closed: there is nothing to try again. */
export const isClosed = (error: unknown): boolean =>
  error instanceof CallError && error.message === closing;
