// Lines that are cut into words as etcdctl cuts them: 'single quotes' take all as it is, "double
// quotes" read Go's escapes.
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

/** Quotes that word processors write; they delimit nothing. */
const curly = /[\u201c\u201d\u201e\u2018\u2019\u00ab\u00bb]/;

/** Returns the hint for a line whose quotes could not be parsed. */
export function curlyQuoteHint(line: string): string | undefined {
  const found = curly.exec(line)?.[0];
  return found === undefined
    ? undefined
    : `the line has the typographic quote ${found}, which delimits nothing; write "`;
}

/** A word that such a quote opens was meant to continue to the closing one. */
export const opensWithCurlyQuote = (text: string): boolean => /^[\u201c\u201e\u2018]/.test(text);
