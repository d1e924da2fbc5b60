// Compresses one object, adds its checksum or encrypts it (envelope.ts), and stores it. A member
// does this on another thread.
import { errorText } from "../../base/index.ts";
import type { Disk, Host } from "../../io/host/index.ts";
import type { ObjectStore } from "../store/object-store.ts";
import { type Codec, lengthOf } from "./compression.ts";
import { sealer } from "./envelope.ts";

/** Smaller objects gain nothing from compression. */
const compressedBytesMin = 512;
/** Smaller objects are stored with one write. */
const joinedBytesMax = 128 * 1024;

/** Bytes of a local file, from `start` up to `end`. */
export interface FilePart {
  readonly path: string;
  readonly start: number;
  readonly end: number;
}

export type Content = readonly Uint8Array[] | FilePart;

/** Stores an object, and returns the size of its content and its stored size. @throws LocalFileError */
export type Upload = (
  name: string,
  content: Content,
) => Promise<{ bytes: number; storedBytes: number }>;

/** The file to upload cannot be read. Repeating the upload does not help. */
export class LocalFileError extends Error {}

export interface ArchiveOptions {
  /** The first key encrypts, and any key can decrypt. Without keys, objects are not encrypted. */
  readonly keys: readonly Uint8Array[];
  readonly host: Host;
  readonly codec: Codec;
  /** Whether new objects are compressed. Default: true. */
  readonly compresses?: boolean;
}

export const uploadTo =
  (store: ObjectStore, { host, keys, codec, compresses = true }: ArchiveOptions): Upload =>
  async (name, content) => {
    const plain = "path" in content ? [readPart(host.disk, content)] : content;
    const bytes = lengthOf(plain);
    const packed = compresses && bytes >= compressedBytesMin ? await codec.compress(plain) : plain;
    // A small saving is not worth the time that a restore would spend on decompression.
    const isCompressed = lengthOf(packed) < 0.9 * bytes;
    const seal = sealer(name, { key: keys[0], random: host.random, isCompressed });
    const body = (isCompressed ? packed : plain).map((piece) => seal.update(piece));
    const pieces = [seal.head, ...body, seal.end()];
    const storedBytes = lengthOf(pieces);
    await store.put(name, storedBytes < joinedBytesMax ? [Buffer.concat(pieces)] : pieces);
    return { bytes, storedBytes };
  };

function readPart(disk: Disk, { path, start, end }: FilePart): Uint8Array {
  const bytes = Buffer.allocUnsafe(end - start);
  let length: number;
  try {
    const file = disk.open(path, { readOnly: true });
    try {
      length = file.readInto(bytes, 0, bytes.length, start);
    } finally {
      file.close();
    }
  } catch (error) {
    throw new LocalFileError(errorText(error));
  }
  if (length < bytes.length) throw new LocalFileError(`${path} was truncated`);
  return bytes;
}
