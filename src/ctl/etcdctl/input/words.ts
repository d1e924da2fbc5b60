// Splits a line into words as etcdctl does. 'Single quotes' are literal, and "double quotes" allow Go's
// escapes.
import { ExitError } from "../../command-line/index.ts";
import { readQuoted } from "./quoted.ts";

const word = /"(?:[^"\\]|\\.)*"|'[^']*'|[^'"\s]\S*[^'"\s]?/g;

export function wordsOf(line: string): string[] {
  return [...line.matchAll(word)].map(([text]) => {
    if (text.startsWith("'")) return text.slice(1, -1);
    if (!text.startsWith('"')) return text;
    const read = readQuoted(text);
    if (read === undefined) throw new ExitError(3, "invalid syntax");
    return read.text;
  });
}

/** The curly quotes of word processors. They do not quote anything here. */
const curly = /[\u201c\u201d\u201e\u2018\u2019\u00ab\u00bb]/;

/** Returns the hint for a line whose quotes could not be parsed. */
export function curlyQuoteHint(line: string): string | undefined {
  const found = curly.exec(line)?.[0];
  return found === undefined
    ? undefined
    : `the line has the typographic quote ${found}, which delimits nothing; write "`;
}

/** True if a word starts with a curly quote. The user probably meant it as a real quote. */
export const opensWithCurlyQuote = (text: string): boolean => /^[\u201c\u201e\u2018]/.test(text);
