// Plain HTTP requests to other members, such as for the member list, the version, or a lease's time to
// live.
import { BytePieces } from "../../base/index.ts";
import type { Cancel, Clock } from "../host/index.ts";
import type {
  HeaderFields,
  PeerAnswerHead,
  PeerCall,
  PeerCallRequest,
  PeerDialer,
} from "../http/index.ts";

export interface PeerQuestion {
  readonly method: "GET" | "POST";
  /** An absolute URL, such as `http://10.0.0.1:2380/members`. */
  readonly url: string;
  readonly headers?: HeaderFields;
  readonly body?: Uint8Array;
  readonly timeoutMs: number;
}

export interface PeerAnswer extends PeerAnswerHead {
  readonly body: Uint8Array;
}

/** Calls back exactly once, asynchronously, with an error or with a response of any status. */
export type AskPeer = (
  question: PeerQuestion,
  done: (answer: PeerAnswer | Error) => void,
) => Cancel;

// The largest response is the list of one lease's keys.
const answerBytesMax = 64 * 1024 * 1024;

/** Makes requests on pooled connections. Redirects are returned, not followed. */
export function peerAsker(dialer: PeerDialer, clock: Clock): AskPeer {
  return ({ timeoutMs, headers = {}, ...question }, done) => {
    const request = { ...question, headers, connection: "pooled" } as const;
    const call = exchange({ dialer, clock }, request, { timeoutMs, answerBytesMax }, done);
    return () => call.abort();
  };
}

/**
 * Makes a request, collects its response, and calls `done` once, asynchronously. A timeout of Infinity
 * means none. After `abort` on the returned call, `done` is not called.
 */
export function exchange(
  { dialer, clock }: { readonly dialer: PeerDialer; readonly clock: Clock },
  request: PeerCallRequest,
  limits: { readonly timeoutMs: number; readonly answerBytesMax: number },
  done: (answer: PeerAnswer | Error) => void,
  onDrain: () => void = () => {},
): PeerCall {
  const pieces = new BytePieces();
  let head: PeerAnswerHead;
  const finish = (answer: PeerAnswer | Error): void => {
    cancelTimer?.();
    done(answer);
  };
  const giveUp = (why: string): void => {
    call.abort();
    finish(new Error(why));
  };
  const call = dialer.open(request, {
    onHead: (arrived) => (head = arrived),
    onBytes: (piece) => {
      if (pieces.length + piece.length > limits.answerBytesMax) giveUp("response too large");
      else pieces.push(piece);
    },
    onEnd: () => finish({ ...head, body: pieces.take() }),
    onError: finish,
    onDrain,
  });
  const { timeoutMs } = limits;
  const cancelTimer =
    timeoutMs === Infinity ? undefined : clock.after(timeoutMs, () => giveUp("i/o timeout"));
  return {
    write: (bytes) => call.write(bytes),
    end: () => call.end(),
    sendProgress: () => call.sendProgress?.() ?? 0,
    abort: () => {
      cancelTimer?.();
      call.abort();
    },
  };
}
