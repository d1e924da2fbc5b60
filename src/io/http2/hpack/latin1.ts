// Decodes one character per byte. Node's types omit this native method. On short strings it is several
// times faster than `toString("latin1")`.
interface Latin1Slicer {
  latin1Slice(this: Uint8Array, start: number, end: number): string;
}
// oxlint-disable-next-line typescript/unbound-method -- it is called with its `this`
const { latin1Slice } = Buffer.prototype as unknown as Latin1Slicer;

export const latin1Text = (bytes: Uint8Array, start: number, end: number): string =>
  latin1Slice.call(bytes, start, end);
