// What a node hands to its host: what to save, what to apply, what to send.
import type { Id64 } from "../../../base/index.ts";
import type { Entry, HardState, Message, Snapshot } from "../messages.ts";
import type { ReadState } from "../read-only-queue.ts";
import type { Role } from "./events.ts";

/** Volatile state, which is not persisted. */
export interface SoftState {
  readonly lead: Id64;
  readonly role: Role;
}

/**
 * One batch of work (Ready of node.go). The host owns the arrays. The entries, messages and
 * snapshots in them are shared with raft and must not be modified.
 *
 * In the synchronous form, the host must:
 * 1. Save `snapshot`, then `entries` and `hardState`, and sync if `mustSync`.
 * 2. Send `messages`. Only a leader may do this while it is still saving.
 * 3. Apply `snapshot` and `committedEntries`.
 * 4. Call `advance`.
 *
 * With `asyncStorageWrites`, `messages` carries that work to the storage threads. The other fields
 * only describe it.
 */
export interface Ready {
  /** Undefined if unchanged. */
  readonly softState: SoftState | undefined;
  /** Save it with the entries. Undefined if unchanged. */
  readonly hardState: HardState | undefined;
  readonly readStates: readonly ReadState[];
  /** Entries to append. They replace the log from their first index on. */
  readonly entries: Entry[];
  /** A snapshot that replaces the whole log. */
  readonly snapshot: Snapshot | undefined;
  readonly committedEntries: Entry[];
  readonly messages: Message[];
  /** Whether entries or hard state must be on disk before messages go out. */
  readonly mustSync: boolean;
}
