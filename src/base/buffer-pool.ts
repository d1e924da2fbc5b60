// A pool of short-lived buffers. V8 runs a full collection after every few dozen megabytes of new
// buffers, so reusing them also saves collections.

/** Buffers come in powers of two, plus space for a frame's header. */
const headerBytes = 32;
const exponentMin = 10;
const exponentMax = 17;
const sparesMax = 16;

const spares = Array.from({ length: exponentMax + 1 }, (): Uint8Array[] => []);

const exponentOf = (length: number): number =>
  Math.max(exponentMin, 32 - Math.clz32(Math.max(0, length - headerBytes - 1)));

/** Returns a buffer of at least `length` bytes, which may hold anything. */
export function takeBuffer(length: number): Uint8Array {
  const exponent = exponentOf(length);
  if (exponent > exponentMax) return new Uint8Array(length);
  return spares[exponent]!.pop() ?? new Uint8Array((1 << exponent) + headerBytes);
}

/** Returns a buffer to the pool. No view of it may be used afterwards. Calling this is optional. */
export function releaseBuffer(buffer: Uint8Array): void {
  const exponent = exponentOf(buffer.length);
  if (exponent > exponentMax || buffer.length !== (1 << exponent) + headerBytes) return;
  const kept = spares[exponent]!;
  if (kept.length < sparesMax) kept.push(buffer);
}
