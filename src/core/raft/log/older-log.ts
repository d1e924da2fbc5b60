// The port through which a leader sends committed entries that have left its `Storage`
// (docs/adr/0042-catch-up-from-log-files.md). Only a leader uses it, and only to send.
import type { Id64 } from "../../../base/index.ts";
import type { Entry } from "../messages.ts";

/** After each answer of "loading", the host must call `RawNode.resumeSending`. */
export interface OlderLog {
  /**
   * Returns the term at `index`, if this follower may be sent the entries after it. Returns undefined
   * if it needs a snapshot.
   */
  term(to: Id64, index: number): number | "loading" | undefined;

  /** Returns one append's entries after `index`, whose term was just returned. */
  entriesAfter(to: Id64, index: number): Entry[] | "loading";

  /** Like `RaftLog.findConflictByTerm`. It stops at the first index whose term is not loaded. */
  findConflictByTerm(to: Id64, index: number, term: number): number;
}
