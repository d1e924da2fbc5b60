// Decides which stored texts become numbers, booleans and lists in JSON and YAML.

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

/** True for a list in the form that an import stores. No other form would come back unchanged. */
export function isCompactList(text: string): boolean {
  if (!isList(text)) return false;
  const tokens = jsonTokens(text).map((token) =>
    token.startsWith('"') ? JSON.stringify(JSON.parse(token)) : token,
  );
  return tokens.join("") === text;
}

/** True if the text is rendered as something other than a string. */
export const isTypedValue = (text: string): boolean =>
  isLiteral(text) || text === "{}" || isCompactList(text);
