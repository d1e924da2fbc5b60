// Allocates memory for one encoded message. V8 keeps small byte arrays on its own heap, but asks the
// system for each larger one, which costs more than encoding does (docs/adr/0006). Sizes between the
// two limits are therefore sliced from shared slabs, like Node's small Buffers.

/** V8 allocates arrays up to this size on its heap. */
const heapBytesMax = 64;
const cutBytesMax = 4096;
const slabBytes = 65_536;

let slab = new ArrayBuffer(0);
let used = 0;

/** Returns zeroed bytes that the caller owns. They may share a buffer: never transfer `.buffer`. */
export function allocate(size: number): Uint8Array {
  if (size <= heapBytesMax || size > cutBytesMax) return new Uint8Array(size);
  if (used + size > slab.byteLength) {
    slab = new ArrayBuffer(slabBytes);
    used = 0;
  }
  const bytes = new Uint8Array(slab, used, size);
  // Aligned memory is faster to copy.
  used = (used + size + 7) & ~7;
  return bytes;
}
