// core/proto/codecs: core/proto without the descriptor tables. Those take longer to load than a small
// program takes to run.
export * from "../messages.ts";
export type * from "../method-types.ts";
