// core/mvcc/tree: the ordered index of keys, stored outside the JavaScript heap. It covers every
// uncompacted revision. Searching, inserting, deleting and counting take O(log n). It contains no
// values, and never calls the backend.
export type { Ref } from "./arena.ts";
export { imageBlockBytes, IndexImageWriter } from "./index-image.ts";
export { KeyState } from "./key-state.ts";
export type { TreeCursor } from "./tree-cursor.ts";
export { TreeIndex } from "./tree-index.ts";
export { orderOf } from "./bulk-load.ts";
