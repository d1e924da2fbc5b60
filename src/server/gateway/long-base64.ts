// Base64 of megabytes, decoded in pieces that stay in the processor's cache.

/** Shorter text is decoded as a string, which is just as fast. */
export const longBytesMin = 64 * 1024;
/** A multiple of 16, so that each piece decodes to whole bytes. */
const pieceBytes = 64 * 1024;
const stepBytes = 8 * pieceBytes;
const equalSign = 0x3d;

/** Decodes bytes[start, end), with pauses. Short or unusual input gives undefined. */
export function* decodeLongBase64(
  bytes: Buffer,
  start: number,
  end: number,
): Generator<void, Buffer | undefined> {
  if (end - start < longBytesMin) return undefined;
  let last = end;
  if ((end - start) % 4 === 0) while (last > end - 2 && bytes[last - 1] === equalSign) last--;
  const length = Math.floor(((last - start) * 3) / 4);
  if ((last - start) % 4 === 1) return undefined;
  const target = Buffer.allocUnsafeSlow(length);
  let filled = 0;
  let isPlain = false;
  let isUrl = false;
  for (let at = start; at < last; at += pieceBytes) {
    if (at > start && (at - start) % stepBytes === 0) yield;
    const piece = bytes.toString("latin1", at, Math.min(at + pieceBytes, last));
    isUrl ||= piece.includes("-") || piece.includes("_");
    isPlain ||= piece.includes("+") || piece.includes("/");
    // Skipped characters, such as escapes, make the result shorter than expected.
    const expected = Math.floor((piece.length * 3) / 4);
    if (target.write(piece, filled, expected, "base64") !== expected) return undefined;
    filled += expected;
  }
  return isUrl && isPlain ? undefined : target;
}
