// Decides which stored texts are numbers, booleans and lists by their spelling alone, without a mark.

/** True for a boolean, and for a number that JavaScript, Python and Java all print as it is stored. */
function isLiteral(text: string): boolean {
  if (text === "true" || text === "false") return true;
  const number = Number(text);
  if (String(number) !== text) return false;
  // Java prints a fraction outside this range with an exponent.
  return Number.isSafeInteger(number) || (Math.abs(number) >= 1e-3 && Math.abs(number) < 1e7);
}

export function isList(text: string): boolean {
  try {
    return text.trimStart().startsWith("[") && Array.isArray(JSON.parse(text));
  } catch {
    return false;
  }
}

/** Splits valid JSON into its tokens, without white space. Numbers stay as they are written. */
export const jsonTokens = (json: string): string[] =>
  json.match(/"[^"\\]*(?:\\[^][^"\\]*)*"|[\w.+-]+|\S/g) ?? [];

export const compactJson = (json: string): string =>
  jsonTokens(json)
    .map((token) => (token.startsWith('"') ? JSON.stringify(JSON.parse(token)) : token))
    .join("");

/** True for a list in the form that an import stores. No other form would come back unchanged. */
const isCompactList = (text: string): boolean => isList(text) && compactJson(text) === text;

/** True if the text is rendered as something other than a string. */
export const isTypedValue = (text: string): boolean =>
  isLiteral(text) || text === "{}" || isCompactList(text);

interface Resemblance {
  readonly resembles: "list" | "number" | "boolean";
  /** The equivalent text that keeps the type, if there is one. */
  readonly spelling: string | undefined;
}

/**
 * A list that is not valid JSON, such as `['a']` or `["a",]`. The quote distinguishes it from
 * `[::1]` or `[%d]`.
 */
const malformedList = /^\[\s*(?:\{\s*)?["'‘“][^]*\]$/;
const decimal = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i;

/**
 * Says what a text looks like, if it looks like a list, number or boolean but JSON and YAML would deliver
 * it as a string. Returns undefined for a value that keeps its type, and for ordinary text.
 */
export function whyText(text: string): Resemblance | undefined {
  if (isTypedValue(text)) return undefined;
  const trimmed = text.trim();
  if (isList(trimmed)) return { resembles: "list", spelling: compactJson(trimmed) };
  if (malformedList.test(trimmed)) return { resembles: "list", spelling: undefined };
  if (/^(?:true|false)$/i.test(trimmed))
    return { resembles: "boolean", spelling: trimmed.toLowerCase() };
  if (decimal.test(trimmed)) return { resembles: "number", spelling: numberSpelling(trimmed) };
  return undefined;
}

/** A number in another spelling is often meant as text, such as the version 1.10 or the code 007. */
export function isTextByAccident(text: string): boolean {
  const why = whyText(text);
  return why !== undefined && (why.resembles !== "number" || why.spelling === text.trim());
}

function numberSpelling(text: string): string | undefined {
  // Some programs read 010 as eight and others as ten.
  if (/^[-+]?0\d/.test(text)) return undefined;
  const spelling = String(Number(text));
  const isExact = significantDigits(spelling) === significantDigits(text);
  return isExact && isLiteral(spelling) ? spelling : undefined;
}

export const significantDigits = (number: string): string =>
  /[1-9](?:\d*[1-9])?/.exec(number.replaceAll(/e.*|\./gi, ""))?.[0] ?? "";
