// The stream states of RFC 9113 §5.1. We never push, so there are no reserved states.
import { errorCode } from "./error-code.ts";

export const streamState = {
  idle: 0,
  open: 1,
  halfClosedRemote: 2,
  halfClosedLocal: 3,
  closed: 4,
} as const;

export const streamEvent = { open: 0, receiveEnd: 1, sendEnd: 2, reset: 3 } as const;
export type StreamEvent = (typeof streamEvent)[keyof typeof streamEvent];

const { open, halfClosedRemote, halfClosedLocal, closed } = streamState;
const never = -1;

/** Row: state. Column: event. */
const next: readonly (readonly number[])[] = [
  /* idle             */ [open, never, never, never],
  /* open             */ [never, halfClosedRemote, halfClosedLocal, closed],
  /* halfClosedRemote */ [never, never, closed, closed],
  /* halfClosedLocal  */ [never, closed, never, closed],
  /* closed           */ [never, never, never, closed],
];

/** The state after the event, or -1 when it cannot happen there. */
export const stateAfter = (state: number, event: number): number => next[state]![event]!;
export const isRemoteClosed = (state: number): boolean =>
  state === halfClosedRemote || state === closed;
export const isLocalClosed = (state: number): boolean =>
  state === halfClosedLocal || state === closed;

/** How a stream in a given state treats a received frame. */
type Verdict =
  | { readonly act: "accept" | "ignore" }
  | { readonly act: "reset" | "fail"; readonly code: number };

const accept: Verdict = { act: "accept" };
const ignore: Verdict = { act: "ignore" };
const resetClosed: Verdict = { act: "reset", code: errorCode.streamClosed };
const failClosed: Verdict = { act: "fail", code: errorCode.streamClosed };
const failProtocol: Verdict = { act: "fail", code: errorCode.protocolError };

/** The states in which a frame can find a stream, including the ways it may have closed. */
export type StreamPhase =
  | "idle"
  | "idle beside others"
  | "open"
  | "halfClosedRemote"
  | "halfClosedLocal"
  | "ended"
  | "ended long ago"
  | "reset by us";
export type ReceivedFrame = "data" | "headers" | "rstStream" | "windowUpdate";

/**
 * RFC 9113 §5.1. HEADERS on an idle id opens a stream. Skipped ids are closed implicitly (§5.1.1), and
 * count as "ended long ago".
 */
export const verdicts: Readonly<Record<StreamPhase, Readonly<Record<ReceivedFrame, Verdict>>>> = {
  idle: {
    data: failProtocol,
    headers: accept,
    rstStream: failProtocol,
    windowUpdate: failProtocol,
  },
  // gRPC's C core may reset a cancelled call whose HEADERS it never sent. Like grpc-go, we tolerate
  // that, so that the connection's other calls survive. Before the first stream there are no calls
  // to lose, so there we follow the RFC.
  "idle beside others": {
    data: failProtocol,
    headers: accept,
    rstStream: ignore,
    windowUpdate: ignore,
  },
  open: { data: accept, headers: accept, rstStream: accept, windowUpdate: accept },
  halfClosedLocal: { data: accept, headers: accept, rstStream: accept, windowUpdate: accept },
  halfClosedRemote: {
    data: resetClosed,
    headers: resetClosed,
    rstStream: accept,
    windowUpdate: accept,
  },
  ended: { data: resetClosed, headers: failClosed, rstStream: ignore, windowUpdate: ignore },
  "ended long ago": {
    // We may have reset it: grpc-js and tonic send END_STREAM separately, and the response can overtake
    // it.
    data: ignore,
    headers: failProtocol,
    rstStream: ignore,
    windowUpdate: ignore,
  },
  "reset by us": { data: ignore, headers: ignore, rstStream: ignore, windowUpdate: ignore },
};

const liveNames: readonly StreamPhase[] = [
  "idle",
  "open",
  "halfClosedRemote",
  "halfClosedLocal",
  "ended",
];
export const phaseOf = (state: number): StreamPhase => liveNames[state]!;
