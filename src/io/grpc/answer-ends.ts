import { emptyBytes, ownBytes } from "../../base/index.ts";

const keptBytes = 64;

/** Keeps the first and last bytes of an answer that is sent in parts, for the slow-call log. */
export class AnswerEnds {
  readonly total: number;
  readonly head: Uint8Array;
  tail: Uint8Array = emptyBytes;

  constructor(firstPart: Uint8Array, total: number) {
    this.total = total;
    this.head = ownBytes(firstPart.subarray(0, keptBytes));
  }

  add(part: Uint8Array): void {
    this.tail = ownBytes(part.subarray(-keptBytes));
  }
}
