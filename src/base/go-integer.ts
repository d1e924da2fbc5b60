// Integers as Go's strconv reads them with base 0: 0x, 0b, 0o, and a leading 0 is octal.
import { quoteText } from "./go-quote.ts";

const integer = /^(?:0[xX](?:_?[\da-fA-F])+|0[bB](?:_?[01])+|0[oO]?(?:_?[0-7])+|0|[1-9](?:_?\d)*)$/;

const ranges = {
  int64: { least: -(2n ** 63n), most: 2n ** 63n - 1n },
  uint64: { least: 0n, most: 2n ** 64n - 1n },
  uint32: { least: 0n, most: 2n ** 32n - 1n },
} as const;

/**
 * Like strconv, it returns a value along with an error: 0 for invalid syntax, and the nearest value
 * of the type for an overflow.
 */
export function parseInteger(
  text: string,
  type: keyof typeof ranges,
): { readonly value: bigint; readonly error?: string } {
  const { least, most } = ranges[type];
  const failed = (why: string): string =>
    `strconv.${least === 0n ? "ParseUint" : "ParseInt"}: parsing ${quoteText(text)}: ${why}`;
  const [, sign = "", digits = ""] = /^([-+]?)(.*)$/s.exec(text) ?? [];
  if (!integer.test(digits) || (sign !== "" && least === 0n)) {
    return { value: 0n, error: failed("invalid syntax") };
  }
  const plain = digits.replaceAll("_", "").replace(/^0(?=\d)/, "0o");
  const value = sign === "-" ? -BigInt(plain) : BigInt(plain);
  if (value >= least && value <= most) return { value };
  return { value: value < 0n ? least : most, error: failed("value out of range") };
}
