// Compression of stored objects. Brotli is in every supported Node, and its window is large enough to find
// an earlier version of the same value.
import { promisify } from "node:util";
import {
  brotliCompressSync,
  brotliDecompress,
  brotliDecompressSync,
  constants,
  createBrotliCompress,
} from "node:zlib";

/** The limit of one object's content. */
const contentBytesMax = 2 ** 31 - 1;
/** The largest output buffer of a decompression. A full batch fits into it. */
const chunkBytesMax = 10 << 20;

export interface Codec {
  compress(pieces: readonly Uint8Array[]): Promise<Uint8Array[]>;
  /** `expectedBytes` sizes the output buffer. Content that fits into it needs no extra copy. */
  decompress(compressed: Uint8Array, expectedBytes?: number): Promise<Buffer>;
}

/** Quality 2 is the fastest setting that uses the whole window. */
const brotliOptions = (bytes: number) => ({
  chunkSize: Math.min(bytes + 1024, 256 * 1024),
  params: {
    [constants.BROTLI_PARAM_QUALITY]: 2,
    [constants.BROTLI_PARAM_LGWIN]: Math.min(23, Math.max(16, Math.ceil(Math.log2(bytes + 16)))),
    [constants.BROTLI_PARAM_SIZE_HINT]: bytes,
  },
});

export const lengthOf = (pieces: readonly Uint8Array[]): number =>
  pieces.reduce((sum, piece) => sum + piece.length, 0);

/** Works on the calling thread. */
export const blockingCodec: Codec = {
  async compress(pieces) {
    const content = pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces);
    return [brotliCompressSync(content, brotliOptions(content.length))];
  },
  decompress: async (compressed) =>
    brotliDecompressSync(compressed, { maxOutputLength: contentBytesMax }),
};

/** Works in Node's thread pool, and compresses one object at a time. */
export function nodeCodec(): Codec {
  let last: Promise<unknown> = Promise.resolve();
  return {
    compress(pieces) {
      const result = last.then(() => {
        const stream = createBrotliCompress(brotliOptions(lengthOf(pieces)));
        for (const piece of pieces) stream.write(piece);
        return stream.end().toArray() as Promise<Uint8Array[]>;
      });
      last = result.then(
        () => {},
        () => {},
      );
      return result;
    },
    decompress: (compressed, expectedBytes = Math.min(chunkBytesMax, 32 * compressed.length)) =>
      promisify(brotliDecompress)(compressed, {
        maxOutputLength: contentBytesMax,
        chunkSize: expectedBytes + 1024,
      }),
  };
}
