// Generates request IDs that are unique across members and restarts, in the format of etcd's
// idutil.
import { type Id64, id64, id64High, id64Low } from "../../../base/index.ts";

const two16 = 65_536;
const two40 = 2 ** 40;
const two48 = 2 ** 48;

/**
 * An ID consists of 16 bits of the member ID, 40 bits of the wall-clock milliseconds at startup,
 * and an 8-bit counter that carries into the time. The lower 48 bits are the suffix, which fits
 * into a number and is enough to identify a request on this member.
 */
export class RequestIds {
  readonly #memberLow16: number;
  #suffix: number;

  constructor(memberId: Id64, wallMs: number) {
    this.#memberLow16 = id64Low(memberId) & 0xffff;
    this.#suffix = (wallMs % two40) * 256;
  }

  /** The next id's lower 48 bits. */
  nextSuffix(): number {
    this.#suffix = (this.#suffix + 1) % two48;
    return this.#suffix;
  }

  /** Returns the full ID for one of this member's suffixes. */
  whole(suffix: number): Id64 {
    return id64(this.#memberLow16 * two16 + Math.floor(suffix / 2 ** 32), suffix);
  }

  next(): Id64 {
    return this.whole(this.nextSuffix());
  }

  /** The suffix of one of our own ids, or undefined for another member's. */
  suffixOf(id: Id64): number | undefined {
    const high = id64High(id);
    if (high >>> 16 !== this.#memberLow16) return undefined;
    return (high % two16) * 2 ** 32 + id64Low(id);
  }
}

/** Encodes an ID as a ReadIndex context: eight bytes, big-endian, as in etcd. */
export function contextOf(id: Id64): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, id);
  return bytes;
}
