// A place in the key queue of a lock or election (client/v3/concurrency). Each contender puts a key
// below the prefix, and wins when no older key is left.
import {
  decodeEvent,
  decodeKeyValue,
  EventType,
  SortOrder,
  SortTarget,
} from "../../../core/proto/index.ts";
import {
  CompareResult,
  CompareTarget,
  makeCompare,
  makeDeleteRangeRequest,
  makePutRequest,
  makeRangeRequest,
  type TxnResponse,
} from "../../../core/proto/index.ts";
import { methods, prefixEnd } from "../../../client/wire/index.ts";
import { ExitError } from "../../command-line/index.ts";
import { id64Hex } from "../../../base/index.ts";
import { bytesOf } from "../input/argument-bytes.ts";
import type { Client } from "./client.ts";
import { Watch } from "./watch.ts";

export interface QueueKey {
  readonly key: Uint8Array;
  readonly createRevision: number;
  /** Revision of the answer that showed it was our turn. */
  readonly ownedSince: number;
}

export interface LockRequest {
  /** A lock's or an election's name; keys are put below `NAME/`. */
  readonly name: string;
  readonly lease: bigint;
  readonly value: Uint8Array;
}

/** Waits for its turn. When the signal is given before that, the key is taken back. */
export async function queueUp(
  client: Client,
  contender: LockRequest,
  signal: AbortSignal,
): Promise<QueueKey> {
  const prefix = bytesOf(`${contender.name}/`);
  const key = Buffer.concat([prefix, bytesOf(id64Hex(contender.lease))]);
  const answer = await client.ask(methods.txn, claimOf(key, contender), { signal });
  const createRevision = revisionOf(answer);
  let ownedSince = answer.header?.revision ?? 0;
  try {
    for (;;) {
      const older = await youngestBefore(client, { prefix, createRevision, signal });
      if (older.key === undefined) break;
      await deletionOf(client, older.key, { from: older.revision, signal });
      ownedSince = 0;
    }
    if (ownedSince === 0) {
      const own = await client.ask(methods.range, { key }, { signal });
      if (own.kvs.length === 0) throw new ExitError(1, "mutex: session is expired");
      ownedSince = own.header?.revision ?? 0;
    }
  } catch (error) {
    await leaveQueue(client, { key, createRevision, ownedSince });
    throw error;
  }
  return { key, createRevision, ownedSince };
}

/** Deletes the key, unless somebody else has created it again. */
export async function leaveQueue(client: Client, { key, createRevision }: QueueKey): Promise<void> {
  await client.ask(methods.txn, {
    compare: [createdAt(key, createRevision)],
    success: [{ request: { case: "requestDeleteRange", value: makeDeleteRangeRequest({ key }) } }],
  });
}

const createdAt = (key: Uint8Array, revision: number): ReturnType<typeof makeCompare> =>
  makeCompare({
    key,
    result: CompareResult.EQUAL,
    target: CompareTarget.CREATE,
    targetUnion: { case: "createRevision", value: revision },
  });

type Claim = Partial<Parameters<(typeof methods.txn)["encode"]>[0]>;

/** A session that holds its key already continues with it. */
const claimOf = (key: Uint8Array, { value, lease }: LockRequest): Claim => ({
  compare: [createdAt(key, 0)],
  success: [{ request: { case: "requestPut", value: makePutRequest({ key, value, lease }) } }],
  failure: [{ request: { case: "requestRange", value: makeRangeRequest({ key }) } }],
});

function revisionOf({ succeeded, header, responses }: TxnResponse): number {
  const response = responses[0]?.response;
  if (succeeded || response?.case !== "responseRange") return header?.revision ?? 0;
  return decodeKeyValue(response.value.kvs[0]!).createRevision;
}

interface Place {
  readonly prefix: Uint8Array;
  readonly createRevision: number;
  readonly signal: AbortSignal;
}

async function youngestBefore(
  client: Client,
  { prefix, createRevision, signal }: Place,
): Promise<{ readonly key: Uint8Array | undefined; readonly revision: number }> {
  const request = {
    key: prefix,
    rangeEnd: prefixEnd(prefix),
    limit: 1,
    sortTarget: SortTarget.CREATE,
    sortOrder: SortOrder.DESCEND,
    maxCreateRevision: createRevision - 1,
  };
  const { kvs, header } = await client.ask(methods.range, request, { signal });
  const [first] = kvs;
  return { key: first && decodeKeyValue(first).key, revision: header?.revision ?? 0 };
}

async function deletionOf(
  client: Client,
  key: Uint8Array,
  { from, signal }: { readonly from: number; readonly signal: AbortSignal },
): Promise<void> {
  const watch = new Watch(client, { key, startRevision: from }, signal);
  for await (const { events, canceled, cancelReason } of watch.news()) {
    if (events.some((event) => decodeEvent(event).type === EventType.DELETE)) return;
    if (canceled) throw new ExitError(1, cancelReason || "lost watcher waiting for delete");
  }
  throw new ExitError(1, "context canceled");
}
