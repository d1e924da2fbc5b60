// The errors that decoders throw for invalid bytes.

/** The bytes are not a valid encoding of the expected message. Only decoders throw this. */
export class MalformedError extends Error {
  override readonly name: string = "MalformedError";
}

/** A recursive message that is nested deeper than we decode. Go may still decode it. */
export class TooDeepError extends MalformedError {
  override readonly name = "TooDeepError";
}

/** The error for truncated input, an overlong varint, or groups that are unbalanced or too deep. The text is Go's. */
export const malformed = (): MalformedError => new MalformedError(brokenText);

/** A message is nested too deeply. */
export const tooDeep = (): TooDeepError =>
  new TooDeepError("proto: exceeded maximum recursion depth");

/** A `string` field holds something other than UTF-8. */
export const invalidText = (): MalformedError =>
  new MalformedError("string field contains invalid UTF-8");

const brokenText = "proto: cannot parse invalid wire-format data";
