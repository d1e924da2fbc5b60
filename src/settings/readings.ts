// etcd has no types, so a stored text can have two readings: as text, and as JSON. The rules of `render`
// choose the first, and a program's schema may ask for the other.
import { isTypedValue, jsonTokens, significantDigits } from "./value-types.ts";

/** A large number with an exponent, such as 1e30, is exact if it prints with the same digits. */
function isInexact(token: string): boolean {
  const number = Number(token);
  if (!(Math.abs(number) > Number.MAX_SAFE_INTEGER)) return false;
  return !/e/i.test(token) || significantDigits(String(number)) !== significantDigits(token);
}

/** True if valid JSON contains an integer beyond 2^53, which JavaScript would round. */
export const hasInexactInteger = (json: string): boolean => jsonTokens(json).some(isInexact);

/** Returns the value that the text can have besides the one that `render` gives it, if there is one. */
export function otherReadingOf(text: string): { readonly value: unknown } | undefined {
  if (isTypedValue(text)) return { value: text };
  try {
    const value: unknown = JSON.parse(text);
    return hasInexactInteger(text) ? undefined : { value };
  } catch {
    return undefined;
  }
}
