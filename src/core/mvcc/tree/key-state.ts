import type { Ref } from "./arena.ts";

/**
 * The index's data for one key at one revision. Callers reuse one such object, so a large range
 * allocates nothing.
 */
export class KeyState {
  /** The key's entry. It stays valid while the key is in the index. */
  entry: Ref = 0;
  /** The revision of the newest record at the time asked about; 0 when there is none. */
  main = 0;
  sub = 0;
  createRevision = 0;
  version = 0;
  /** False for a key that does not exist then. */
  live = false;
  /** Whether the newest record has a lease. It is reliable only for the current state. */
  leased = false;

  clear(): void {
    this.entry = 0;
    this.main = 0;
    this.sub = 0;
    this.createRevision = 0;
    this.version = 0;
    this.live = false;
    this.leased = false;
  }
}
