// The types of response that applying a request can produce.
import type { Id64 } from "../../base/index.ts";
import { type Changes, PiecedWriter } from "../mvcc/index.ts";
import type { ResponseHeader } from "../proto/index.ts";
import type { EtcdError } from "../errors/index.ts";
import type { KvResponse, PiecedResponse } from "./response.ts";

export type Outcome = Response | EtcdError;

/** The response to a rare request, such as a lease grant. It is encoded only when it is sent. */
export interface Answer {
  /** For the header: the store's revision after this request. */
  readonly revision: number;
  /** The whole response message. */
  encode(header: ResponseHeader): Uint8Array;
}

/**
 * The response to an applied request. A KV response lacks its header, an `Answer` is encoded when
 * it is sent, and a large change has a response in pieces.
 */
export type Response = KvResponse | PiecedResponse | Answer;

export const isPieced = (response: KvResponse | PiecedResponse): response is PiecedResponse =>
  response.body instanceof PiecedWriter;

export const answer = (
  revision: number,
  encode: (header: ResponseHeader) => Uint8Array,
): Answer => ({ revision, encode });

/** The response to one KV request, and the changes that it made. */
export interface KvOutcome {
  readonly response: KvResponse;
  readonly changes: Changes;
}

/** The lookup that KV requests need in the lease table. */
export interface LeaseLookup {
  leaseExists(lease: Id64): boolean;
}

/** The changes of a request that wrote nothing. */
export const noChanges = (revision: number): Changes => ({
  revision,
  events: [],
  leaseChanges: [],
});
