// core/mvcc/tree: the ordered key index, outside the JavaScript heap. Search, insert, delete and count
// take O(log n). It covers every uncompacted revision. It holds no values and never calls the backend.
export type { Ref } from "./arena.ts";
export { imageBlockBytes, IndexImageWriter } from "./index-image.ts";
export { KeyState } from "./key-state.ts";
export type { TreeCursor } from "./tree-cursor.ts";
export { TreeIndex } from "./tree-index.ts";
export { orderOf } from "./bulk-load.ts";
