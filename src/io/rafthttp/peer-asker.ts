// Plain HTTP requests to other members, such as for the member list, the version, or a lease's time to
// live.
import { BytePieces } from "../../base/index.ts";
import type { Cancel, Clock } from "../host/index.ts";
import type { HeaderFields, PeerAnswerHead, PeerDialer } from "../http/index.ts";

export interface PeerQuestion {
  readonly method: "GET" | "POST";
  /** An absolute URL, such as `http://10.0.0.1:2380/members`. */
  readonly url: string;
  readonly headers?: HeaderFields;
  readonly body?: Uint8Array;
  readonly timeoutMs: number;
}

export interface PeerAnswer {
  readonly status: number;
  /** The field's value, or "" when there is none. */
  header(name: string): string;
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
  return (question, done) => {
    const { method, url, headers = {}, body, timeoutMs } = question;
    let head: PeerAnswerHead | undefined;
    const pieces = new BytePieces();
    let bytes = 0;
    let isOver = false;
    const finish = (answer: PeerAnswer | Error): void => {
      if (isOver) return;
      isOver = true;
      cancelTimer();
      if (answer instanceof Error) call.abort();
      done(answer);
    };
    const cancelTimer = clock.after(timeoutMs, () => finish(new Error("i/o timeout")));
    const events = {
      onHead: (arrived: PeerAnswerHead) => {
        head = arrived;
      },
      onBytes: (piece: Uint8Array) => {
        bytes += piece.length;
        if (bytes > answerBytesMax) finish(new Error("answer too large"));
        else pieces.push(piece);
      },
      onEnd: () => {
        const { status = 0 } = head ?? {};
        const header = (name: string): string => head?.header(name) ?? "";
        finish({ status, header, body: pieces.take() });
      },
      onError: (error: Error) => finish(error),
      onDrain: () => {},
    };
    const options = { method, url, headers, connection: "pooled" as const };
    const call = dialer.open(body === undefined ? options : { ...options, body }, events);
    return () => {
      isOver = true;
      cancelTimer();
      call.abort();
    };
  };
}
