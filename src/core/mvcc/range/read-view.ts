import type { Backend } from "../backend.ts";
import type { Pins } from "../compaction/pins.ts";
import type { TreeCursor, TreeIndex } from "../tree/index.ts";

/** The part of a store that a range reads. See `Store` for the meaning of each member. */
export interface ReadView {
  readonly backend: Backend;
  readonly index: TreeIndex;
  readonly keyCursor: TreeCursor;
  readonly pins: Pins;
  readonly isPinned: boolean;
  readonly readRevision: number;
  readonly liveRevision: number;
  revisionToRead(asked: number): number;
  deletedMeanwhile(key: Uint8Array, end: Uint8Array | undefined, at: number): number | undefined;
}
