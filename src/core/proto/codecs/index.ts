// core/proto/codecs: core/proto without the descriptor tables, for small programs that would spend
// longer loading those than running.
export * from "../messages.ts";
export type * from "../method-types.ts";
