import type { InnerNode } from "./inner-node.ts";
import type { LeafId } from "./leaf-pool.ts";

/** The path from the root to one position in a leaf. It is valid until the tree changes. */
export class TreePath {
  /** The inner nodes passed, root first, and the child taken in each. */
  readonly inners: InnerNode[] = [];
  readonly taken: number[] = [];
  leaf: LeafId = 0;
  position = 0;
}
