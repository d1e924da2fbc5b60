// Events for the host's log and metrics. The host turns them into etcd's log lines. No event occurs per
// entry.
import type { Id64 } from "../../../base/index.ts";
import type { MessageType } from "../messages.ts";
import type { Configuration } from "../tracker/configuration.ts";
import type { DropReason } from "./refusal.ts";

/** A pre-candidate is running a pre-vote and has not yet incremented its term. */
export type Role = "follower" | "pre-candidate" | "candidate" | "leader";

export type RaftEvent =
  /** The node has a new role, or the same one in a new term. */
  | { readonly kind: "role"; readonly role: Role; readonly term: number; readonly lead: Id64 }
  | { readonly kind: "election started"; readonly term: number }
  /** The node was asked to campaign but may not. */
  | {
      readonly kind: "election refused";
      readonly reason: "not promotable" | "configuration change not applied";
    }
  | { readonly kind: "vote requested"; readonly to: Id64; readonly request: MessageType }
  /** A vote arrived, possibly the node's own. The event has the current tally. */
  | {
      readonly kind: "vote received";
      readonly from: Id64;
      readonly response: MessageType;
      readonly isGranted: boolean;
      readonly grantedCount: number;
      readonly rejectedCount: number;
    }
  /**
   * The node was asked for its vote; "leased" means that it follows a live leader and ignored the
   * request.
   */
  | {
      readonly kind: "vote asked";
      readonly from: Id64;
      readonly request: MessageType;
      readonly answer: "granted" | "rejected" | "leased";
    }
  /** A message with a higher term arrived. */
  | {
      readonly kind: "higher term";
      readonly from: Id64;
      readonly type: MessageType;
      readonly term: number;
    }
  | { readonly kind: "quorum lost" }
  | { readonly kind: "leader forgotten"; readonly lead: Id64 }
  | { readonly kind: "configuration"; readonly config: Configuration }
  /** A configuration change went into the log as an empty entry. */
  | {
      readonly kind: "configuration change refused";
      readonly reason: "one may be pending" | "joint" | "not joint";
    }
  | { readonly kind: "proposal dropped"; readonly reason: DropReason }
  | {
      readonly kind: "append rejected";
      readonly from: Id64;
      readonly index: number;
      readonly logTerm: number;
    }
  | { readonly kind: "snapshot sent"; readonly to: Id64; readonly index: number }
  | {
      readonly kind: "snapshot received";
      readonly index: number;
      readonly term: number;
      readonly outcome: "restored" | "ignored" | "commit moved";
    }
  | { readonly kind: "transfer started"; readonly to: Id64 }
  | { readonly kind: "transfer aborted"; readonly to: Id64 }
  | { readonly kind: "read index dropped"; readonly reason: "no leader" };

export type RaftObserver = (event: RaftEvent) => void;
