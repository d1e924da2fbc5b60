// The keys that a transaction deletes. Nested transactions can hold a hundred thousand deletions, and as many puts.
import { latin1FromBytes } from "../../base/index.ts";
import { IntervalTree } from "../mvcc/watch/index.ts";
import type { DeleteRangeRequest } from "../proto/index.ts";

type Deletion = Pick<DeleteRangeRequest, "key" | "rangeEnd">;

export class DeletedKeys {
  readonly #all: Deletion[] = [];
  /** Built lazily by `has`. It contains the first `#indexed` deletions. */
  #tree: IntervalTree<true> | undefined;
  #indexed = 0;

  add(deletion: Deletion): void {
    this.#all.push(deletion);
  }

  addAll(other: DeletedKeys): void {
    for (const deletion of other.#all) this.#all.push(deletion);
  }

  /** `key` is in latin1. As in etcd's check, a range end of one zero byte is taken literally, and so covers nothing. */
  has(key: string): boolean {
    if (this.#all.length === 0) return false;
    const tree = (this.#tree ??= new IntervalTree());
    while (this.#indexed < this.#all.length) {
      const deletion = this.#all[this.#indexed++]!;
      const start = latin1FromBytes(deletion.key);
      const end = latin1FromBytes(deletion.rangeEnd) || `${start}\0`;
      if (start < end && tree.get(start, end) === undefined) tree.insert(start, end, true);
    }
    const found: true[] = [];
    tree.stab(key, found);
    return found.length > 0;
  }
}
