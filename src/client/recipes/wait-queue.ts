// The queue behind locks, semaphores and elections. Each waiter has a leased key under a prefix,
// and the oldest keys hold the permits. Go's concurrency package uses the same keys, so programs
// that use either one exclude each other.
import { prefixEnd } from "../../base/index.ts";
import {
  decodeKeyValue,
  FilterType,
  type KeyValue,
  makeDeleteRangeRequest,
  makeCompare,
  makePutRequest,
  makeRangeRequest,
  CompareResult,
  CompareTarget,
  type RangeRequest,
  type RequestOp,
  type ResponseOp,
  SortOrder,
  SortTarget,
  type TxnRequest,
  type TxnResponse,
} from "../../core/proto/codecs/index.ts";
import type { KeyRange } from "../keys.ts";
import type { Retries } from "../retries.ts";
import type { ClientWatchHub } from "../watch/hub.ts";
import { waitForChange } from "../watch/wait-for-change.ts";

/** What the queue needs of a client. Every transaction that it sends is safe to repeat. */
export interface QueueClient {
  readonly txn: (request: Partial<TxnRequest>, signal?: AbortSignal) => Promise<TxnResponse>;
  readonly watches: ClientWatchHub;
  readonly retries?: Retries;
}

export interface LockRequest {
  /** A key below the prefix that no other waiter uses. */
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly lease: bigint;
}

export interface QueueEntry {
  readonly key: Uint8Array;
  readonly createRevision: number;
  /** True if the key held a permit as soon as it was put. */
  readonly isFirst?: boolean;
}

export interface Position {
  /** "gone" means that the entry's key was deleted. */
  readonly state: "holding" | "waiting" | "gone";
  /** The nearest older keys, at most as many as there are permits. */
  readonly ahead: readonly KeyValue[];
  readonly revision: number;
}

const onlyDeletes = { filters: [FilterType.NOPUT] };

export class WaitQueue {
  readonly #client: QueueClient;
  readonly #range: KeyRange;
  /** How many of the oldest keys hold a permit at the same time. */
  readonly #permits: number;

  constructor(client: QueueClient, prefix: Uint8Array, permits = 1) {
    this.#client = client;
    this.#range = { key: prefix, rangeEnd: prefixEnd(prefix) };
    this.#permits = permits;
  }

  async enter({ key, value, lease }: LockRequest, signal: AbortSignal): Promise<QueueEntry> {
    const put = { case: "requestPut", value: makePutRequest({ key, value, lease }) } as const;
    const request = {
      compare: [createdAt(key, 0)],
      // Count the keys too, so that a free lock takes only one request, as in Go.
      success: [{ request: put }, read({ ...this.#range, countOnly: true })],
      failure: [read({ key })],
    };
    const { succeeded, header, responses } = await this.#client.txn(request, signal);
    // If the key exists, an earlier attempt has put it, and its response was lost.
    const createRevision = succeeded ? header!.revision : pairsOf(responses[0])[0]!.createRevision;
    const counted = responses[1]?.response;
    const isFirst = counted?.case === "responseRange" && counted.value.count <= this.#permits;
    return { key, createRevision, isFirst };
  }

  /** Reads the entry and the keys ahead of it, at one revision. */
  async position({ key, createRevision }: QueueEntry, signal: AbortSignal): Promise<Position> {
    const older = read({
      ...this.#range,
      limit: this.#permits,
      maxCreateRevision: createRevision - 1,
      sortTarget: SortTarget.CREATE,
      sortOrder: SortOrder.DESCEND,
    });
    const request = { compare: [createdAt(key, createRevision)], success: [older] };
    const { succeeded, header, responses } = await this.#client.txn(request, signal);
    const ahead = pairsOf(responses[0]);
    const state = !succeeded ? "gone" : ahead.length < this.#permits ? "holding" : "waiting";
    return { state, ahead, revision: header?.revision ?? 0 };
  }

  /** Like `position`, right after `enter`. */
  firstPosition(entry: QueueEntry, signal: AbortSignal): Promise<Position> {
    if (entry.isFirst !== true) return this.position(entry, signal);
    return Promise.resolve({ state: "holding", ahead: [], revision: entry.createRevision });
  }

  /** Resolves when the entry is holding or gone. `onWait` may throw to end the wait. */
  async waitForTurn(
    entry: QueueEntry,
    signal: AbortSignal,
    onWait?: (position: Position) => void,
  ): Promise<Position> {
    let position = await this.firstPosition(entry, signal);
    for (; ; position = await this.position(entry, signal)) {
      const { state, ahead, revision } = position;
      if (state !== "waiting") return position;
      onWait?.(position);
      // With one permit, watch only the predecessor, so that a release wakes only one waiter.
      const range = this.#permits === 1 ? { key: ahead[0]!.key } : this.#range;
      await this.#waitForDelete(range, revision, signal);
    }
  }

  /** Resolves when an entry that held a permit at `revision` has lost it. */
  async waitForLoss(entry: QueueEntry, revision: number, signal: AbortSignal): Promise<void> {
    while ((await this.#waitForDelete({ key: entry.key }, revision, signal)) !== "changed") {
      // A restore can remove the key without an event, or bring back an earlier holder.
      const position = await this.position(entry, signal);
      if (position.state !== "holding") return;
      revision = position.revision;
    }
  }

  /** Deletes the entry's key, unless it was created again. */
  async leave(entry: QueueEntry): Promise<void> {
    await this.#client.txn(deletionOf(entry));
  }

  #waitForDelete(
    range: Partial<KeyRange>,
    revision: number,
    signal: AbortSignal,
  ): ReturnType<typeof waitForChange> {
    const { watches, retries } = this.#client;
    return waitForChange(watches, { ...range, ...onlyDeletes }, { revision, signal, retries });
  }
}

/**
 * Builds the transaction that deletes an entry's key. The comparison makes a delayed attempt
 * harmless. Without it, the attempt could hit a program that has granted the same lease ID again,
 * and so uses the same key.
 */
export function deletionOf({ key, createRevision }: QueueEntry): Partial<TxnRequest> {
  const value = makeDeleteRangeRequest({ key });
  const success: RequestOp[] = [{ request: { case: "requestDeleteRange", value } }];
  return { compare: [createdAt(key, createRevision)], success };
}

/** Deletes a key whose create revision is not known. Returns the revision at which it was read. */
export async function deleteIfPresent(txn: QueueClient["txn"], key: Uint8Array): Promise<number> {
  const { header, responses } = await txn({ success: [read({ key, keysOnly: true })] });
  const [pair] = pairsOf(responses[0]);
  if (pair !== undefined) await txn(deletionOf({ key, createRevision: pair.createRevision }));
  return header?.revision ?? 0;
}

const createdAt = (key: Uint8Array, revision: number) =>
  makeCompare({
    key,
    result: CompareResult.EQUAL,
    target: CompareTarget.CREATE,
    targetUnion: { case: "createRevision", value: revision },
  });

const read = (request: Partial<RangeRequest>): RequestOp => ({
  request: { case: "requestRange", value: makeRangeRequest(request) },
});

function pairsOf(answer: ResponseOp | undefined): KeyValue[] {
  const response = answer?.response;
  return response?.case === "responseRange"
    ? response.value.kvs.map((kv) => decodeKeyValue(kv))
    : [];
}
