// Copies the authors of a snapshot's revisions from the member that sent it.
//
// The received database carries its sender's stamp. The receiver presents that stamp with each request,
// and a peer responds only with the revisions for which its own record is proved to have the same
// history. This is the proof that a start makes for its own file, so it does not matter who responds.
import type { Job } from "../../../base/index.ts";
import { calledBack, type Cancel, type Clock } from "../../../io/host/index.ts";
import type { AskPeer, PeerAnswer } from "../../../io/rafthttp/index.ts";
import { type AuthorBlock, AuthorTable } from "./author-table.ts";
import { decodeFrames, noFrames, revisionsFrame, sealFrame } from "./frames.ts";
import { decodeLineage, type Lineage, lineageBytes } from "./lineage.ts";

/**
 * A POST here has a stamp and the first revision that is wanted (8 bytes). The response is one frame
 * of revisions, or is empty if there are no more.
 */
export const authorsPeerPath = "/quorate/authors";
export const authorsRequestBytes = lineageBytes + 8;

const requestTimeoutMs = 10_000;
const retryMsMax = 30_000;
/** The pauses add up to about ten minutes, in which the sender can reboot. */
const retriesMax = 24;

export interface AuthorPeers {
  readonly ask: AskPeer;
  /** The peer URLs of the other members, with the leader's first. */
  readonly urls: () => readonly string[];
}

function encodeRequest(stamp: Uint8Array, from: number): Uint8Array {
  const request = new Uint8Array(authorsRequestBytes);
  request.set(stamp);
  new DataView(request.buffer).setFloat64(lineageBytes, from, true);
  return request;
}

export function decodeRequest(request: Uint8Array): { lineage: Lineage; from: number } | undefined {
  if (request.length !== authorsRequestBytes) return undefined;
  const from = new DataView(request.buffer, request.byteOffset).getFloat64(lineageBytes, true);
  return Number.isSafeInteger(from) ? { lineage: decodeLineage(request), from } : undefined;
}

/** Encodes the first block that has revisions in this range, which includes both ends. */
export function encodePage(
  table: AuthorTable,
  { from, to }: { from: number; to: number },
): Uint8Array {
  const block = table.blockFrom(from);
  if (block === undefined) return new Uint8Array(0);
  const start = block.positionOf(from);
  const end = block.positionOf(to + 1);
  if (start >= end) return new Uint8Array(0);
  const frame = revisionsFrame(block, start, end);
  sealFrame(frame, noFrames);
  return frame;
}

interface Fetch {
  readonly peers: AuthorPeers;
  readonly clock: Pick<Clock, "after">;
  /** The stamp and the revision of the received database. */
  readonly stamp: Uint8Array;
  readonly revision: number;
  readonly blockLength: number;
  readonly bytesMax: number;
}

/** Returns all that the sender knows up to the snapshot's revision, or undefined if that fails. */
export function* fetchingAuthors(fetch: Fetch): Job<AuthorTable | undefined> {
  // The first step runs while the snapshot is being installed.
  yield;
  for (let retries = 0; ; retries++) {
    for (const url of fetch.peers.urls()) {
      const table = yield* fetchingFrom(url, fetch);
      if (table !== undefined) return table;
    }
    if (retries === retriesMax) return undefined;
    const pauseMs = Math.min(1000 * 2 ** retries, retryMsMax);
    yield* awaiting<void>((done) => fetch.clock.after(pauseMs, done));
  }
}

function* fetchingFrom(url: string, fetch: Fetch): Job<AuthorTable | undefined> {
  const table = new AuthorTable(fetch.blockLength);
  while (table.bytes <= fetch.bytesMax) {
    const body = encodeRequest(fetch.stamp, table.lastRevision + 1);
    const request = { url: url + authorsPeerPath, body, timeoutMs: requestTimeoutMs };
    const response = yield* awaiting<PeerAnswer | Error>((done) =>
      fetch.peers.ask({ method: "POST", ...request }, done),
    );
    if (response instanceof Error || response.status !== 200) return undefined;
    if (response.body.length === 0) return table;
    const block = decodePage(response.body, fetch.blockLength);
    if (block === undefined) return undefined;
    for (let position = 0; position < block.length; position++) {
      const revision = block.revisions[position]!;
      if (!(revision > table.lastRevision && revision <= fetch.revision)) return undefined;
      table.add(revision, block.authorAt(position));
    }
  }
  return undefined;
}

function decodePage(bytes: Uint8Array, blockLength: number): AuthorBlock | undefined {
  try {
    return decodeFrames(bytes, blockLength).table.blockFrom(0);
  } catch {
    // A frame with a correct checksum can still be malformed.
    return undefined;
  }
}

/** Suspends the job until an asynchronous operation is done. Canceling the job cancels the operation. */
function* awaiting<Result>(start: (done: (result: Result) => void) => Cancel): Job<Result> {
  let cancel: Cancel | undefined;
  try {
    const result = yield* calledBack<Result>((done) => (cancel = start(done)));
    cancel = undefined;
    return result;
  } finally {
    cancel?.();
  }
}
