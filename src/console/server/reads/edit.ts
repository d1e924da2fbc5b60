// What happened to one key, or is about to.
import { difference, type DiffLine, shown } from "../../../operations/values/index.ts";

export interface Edit {
  readonly key: string;
  readonly kind: "created" | "changed" | "deleted";
  readonly lines: readonly DiffLine[];
}

export const editOf = (
  key: Uint8Array,
  [before, after]: readonly (Uint8Array | undefined)[],
  size: "brief" | "full" = "brief",
): Edit => ({
  key: shown(key),
  kind: after === undefined ? "deleted" : before === undefined ? "created" : "changed",
  lines: difference(before, after, size),
});
