// Reads a `.snap` file back. A member only writes them, for etcd 3.6.
import { crc32c } from "../../base/index.ts";
import { decodeSnapshot, decodeSnapSnapshot, type Snapshot } from "../../core/proto/index.ts";

/** Undefined for a file that is empty, cut short or damaged. */
export function decodeSnapFile(bytes: Uint8Array): Snapshot | undefined {
  try {
    const { crc, data } = decodeSnapSnapshot(bytes);
    return data.length > 0 && crc32c(0, data) === crc ? decodeSnapshot(data) : undefined;
  } catch {
    return undefined;
  }
}
