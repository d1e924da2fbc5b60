// On a follower, tells the entries that it has missed from those that are current.
import { type Message, MessageType } from "../../../core/raft/index.ts";

export class MissedEntries {
  /** The leader's commit index when it last sent an append that did not reach that far. */
  #lastIndex = 0;

  heard({ type, index, entries, commit }: Message): void {
    if (type !== MessageType.MsgApp) return;
    if (commit > index + entries.length || commit < this.#lastIndex) this.#lastIndex = commit;
  }

  /** How far the entry at `index` lies before the end of the missed ones. It is negative for a current entry. */
  distanceOf(index: number): number {
    return this.#lastIndex - index;
  }
}
