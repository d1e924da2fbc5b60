// The interface of the backup storage.
import type { Clock } from "../../io/host/index.ts";
import { backoffMs, sleep } from "../waiting.ts";

/** One object in the listing of a store. */
export interface Listed {
  /** A path with slashes, relative to the store. */
  readonly name: string;
  /** May be 0 unless the listing asked for sizes. */
  readonly bytes: number;
}

/** Every call is safe to retry. */
export interface ObjectStore {
  /** Describes the storage in messages. It contains no secrets. */
  readonly location: string;
  /** Resolves when the object is durable. A reader sees all of it or nothing. */
  put(name: string, pieces: readonly Uint8Array[]): Promise<void>;
  /** Undefined when there is no such object. */
  get(name: string): Promise<Uint8Array | undefined>;
  /**
   * Yields the objects whose names begin with `prefix`, in pages. The objects of one folder are
   * listed together. A listing must show every `put` and `remove` that finished before it began.
   * Otherwise two writers can miss each other, and a restore can end early without a warning.
   */
  list(prefix: string, options?: { withSizes?: boolean }): AsyncIterable<readonly Listed[]>;
  /** The names of the folders at the top. */
  folders(): Promise<string[]>;
  remove(name: string): Promise<void>;
}

/** A failure that usually resolves itself, such as a broken connection or a busy server. */
export class TransientError extends Error {}

/**
 * The storage lists an object, but cannot return it until an operator acts, for example because it
 * is archived.
 */
export class UnreadableError extends Error {}

/** The storage has no room for an object, or a quota is used up. */
export class StorageFullError extends Error {}

/** The credentials are valid, but do not allow this request. */
export class DeniedError extends Error {}

/** The storage has responded to the same upload twice with an internal error. */
export class FailedUploadError extends TransientError {}

/**
 * Returns true if the error of an upload may mean that the storage is full. Garage and B2 report a used-up
 * quota as denied access, and SeaweedFS as that or as an internal error.
 */
export const mayBeFull = (error: unknown): boolean =>
  [StorageFullError, DeniedError, FailedUploadError].some((kind) => error instanceof kind);

export interface RetryPolicy {
  readonly clock: Clock;
  /** No attempt starts after this signal has aborted. */
  readonly signal?: AbortSignal;
  readonly shouldRetry: (error: unknown, failures: number) => boolean;
}

/** Retries a failed call with exponential backoff, for as long as `shouldRetry` allows. */
export async function repeat<Result>(
  { clock, signal, shouldRetry }: RetryPolicy,
  call: () => Promise<Result>,
  attemptsMax = Infinity,
): Promise<Result> {
  for (let failures = 1; ; failures++) {
    signal?.throwIfAborted();
    try {
      return await call();
    } catch (error) {
      if (failures === attemptsMax || !shouldRetry(error, failures)) throw error;
    }
    await sleep(clock, backoffMs(failures), signal);
  }
}

/** A whole listing in memory, for a prefix that has few objects. */
export async function listAll(store: ObjectStore, prefix: string): Promise<string[]> {
  const names: string[] = [];
  for await (const page of store.list(prefix)) for (const { name } of page) names.push(name);
  return names;
}
