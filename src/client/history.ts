// What happened to a key or a range, from the oldest revision the cluster still has up to now.
import { errors } from "../core/errors/index.ts";
import { makeWatchCreateRequest, type WatchResponse } from "../core/proto/codecs/index.ts";
import type { KeyRange, Scope, Target } from "./keys.ts";
import { type CallOptions, retryUntilAborted, type Session } from "./session.ts";
import { eventOf, revisionOf, type WatchEvent } from "./watch/event.ts";
import { CallError, methods } from "./wire/index.ts";

export interface HistoryOptions extends CallOptions {
  /** Where to begin; fails where that is compacted. The oldest revision there is by default. */
  readonly revision?: number | undefined;
  /** Whether events carry the version before them; they do by default. */
  readonly previous?: boolean | undefined;
}

interface Asked extends KeyRange {
  readonly start: number;
  readonly end: number;
  readonly prevKv: boolean;
}

/** A member ignores progress requests until the watch has caught up, so they are repeated. */
const askAgainMs = 50;

export async function* history(
  session: Session,
  scope: Scope,
  target: Target,
  { revision, previous: prevKv = true, signal }: HistoryOptions,
): AsyncGenerator<WatchEvent, void, undefined> {
  const range = scope.range(target);
  const { header } = await session.call(methods.range, { ...range, countOnly: true }, { signal });
  const asked = { ...range, prevKv, start: revision ?? 1, end: header?.revision ?? 0 };
  // A watch that begins in the future is told of no progress.
  if (asked.start > asked.end) return;
  const oldest = yield* read(session, scope, asked, signal);
  if (oldest === undefined) return;
  if (revision !== undefined) throw compacted(oldest);
  const again = yield* read(session, scope, { ...asked, start: oldest }, signal);
  // More was compacted just now.
  if (again !== undefined) throw compacted(again);
}

/** Answers with the oldest revision there is, where the one to begin with is compacted. */
async function* read(
  session: Session,
  scope: Scope,
  { start, end, ...range }: Asked,
  signal: AbortSignal | undefined,
): AsyncGenerator<WatchEvent, number | undefined, undefined> {
  await using stream = session.wire.stream(methods.watch, retryUntilAborted(signal));
  const value = makeWatchCreateRequest({ ...range, startRevision: start });
  stream.send({ requestUnion: { case: "createRequest", value } });
  let cancel = (): void => {};
  const askHowFar = (): void => {
    cancel = session.host.after(askAgainMs, () => {
      stream.send({ requestUnion: { case: "progressRequest", value: {} } });
      askHowFar();
    });
  };
  askHowFar();
  try {
    for await (const response of stream) {
      if (response.canceled) return refused(response);
      for (const encoded of response.events) {
        if (revisionOf(encoded) <= end) yield eventOf(encoded, scope);
      }
      if (reached(response) >= end) break;
    }
  } finally {
    cancel();
  }
  return undefined;
}

function reached({ created, events, header }: WatchResponse): number {
  const last = events.at(-1);
  if (last !== undefined) return revisionOf(last);
  return created ? 0 : (header?.revision ?? 0);
}

function refused({ compactRevision, cancelReason }: WatchResponse): number {
  if (compactRevision > 0) return compactRevision;
  throw new CallError(errors.permissionDenied().code, cancelReason);
}

function compacted(compactRevision: number): CallError {
  const { code, message } = errors.compacted();
  return new CallError(code, message, { compactRevision });
}
