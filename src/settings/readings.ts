// A key without a mark does not say what its writer meant, so a program's schema may ask for a second
// reading of it.
import { type TypedText, typeOf } from "./typed-values.ts";
import { jsonTokens, significantDigits } from "./value-types.ts";

/** A large number with an exponent, such as 1e30, is exact if it prints with the same digits. */
function isInexact(token: string): boolean {
  const number = Number(token);
  if (!(Math.abs(number) > Number.MAX_SAFE_INTEGER)) return false;
  return !/e/i.test(token) || significantDigits(String(number)) !== significantDigits(token);
}

/** True if valid JSON contains an integer beyond 2^53, which JavaScript would round. */
export const hasInexactInteger = (json: string): boolean =>
  !json.startsWith('"') && jsonTokens(json).some(isInexact);

/** Returns the text of a number or boolean, and the JSON in an unmarked text. Other values have no second reading. */
export function otherReadingOf(typed: TypedText): { readonly value: unknown } | undefined {
  const { text } = typed;
  const type = typeOf(typed);
  if (type === "number" || type === "boolean") return { value: text };
  if (type !== "string" || typed.type === "string") return undefined;
  try {
    const value: unknown = JSON.parse(text);
    return hasInexactInteger(text) ? undefined : { value };
  } catch {
    return undefined;
  }
}
