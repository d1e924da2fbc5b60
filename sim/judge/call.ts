// A client's call, as the judges record it.
import type { Id64 } from "../../src/base/index.ts";
import type { Request } from "../load/request.ts";

export interface Call {
  readonly client: number;
  readonly request: Request;
  readonly invokedUs: number;
  /** The highest index applied on any member when the call began. A linearizable response is no older. */
  readonly floorIndex: number;
  /** The member's applied index when it received the call. */
  readonly calledIndex: number;
  /** The user name that the client claims, and its token. */
  readonly user: string | undefined;
  readonly token: string | undefined;
  /** Set only for a request that goes through the log. */
  requestId: Id64;
}
