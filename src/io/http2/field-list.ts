import type { FieldToSend } from "./hpack/encoder.ts";

let slotsGiven = 0;

/**
 * Header fields that are sent repeatedly. Each connection caches their HPACK block, so sending copies a
 * few bytes. Create each list once, at module level.
 */
export class FieldList {
  readonly fields: readonly FieldToSend[];
  /** The index of this list's block in each connection's cache. */
  readonly slot = slotsGiven++;

  constructor(fields: readonly (readonly [name: string, value: string])[]) {
    this.fields = fields.map(([name, value]) => ({ name, value, repeats: true }));
  }
}
