// A client's call, as the judges record it.
import type { Id64 } from "../../src/base/index.ts";
import type { Request } from "../load/request.ts";

/** A call under way, or over. */
export interface Call {
  readonly client: number;
  readonly request: Request;
  readonly invokedUs: number;
  /** Everything applied anywhere when it began: a linearizable answer is no older. */
  readonly floorIndex: number;
  /** What the member had applied when it took the call. */
  readonly calledIndex: number;
  /** Who the client says it is, and what it shows for that. */
  readonly user: string | undefined;
  readonly token: string | undefined;
  /** Of a request that goes through the log. */
  requestId: Id64;
}
