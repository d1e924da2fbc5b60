// The site's search: what is indexed, and how MiniSearch ranks it. test/docs/search.test.ts tests it.
// VitePress sends the functions of `searchOptions` to the browser as text, so they must use nothing outside
// themselves.
import { headingsOf, linkPattern, withoutFences } from "./markdown.ts";
import { synonyms } from "./synonyms.ts";

/** Returns the words that carry meaning, and each pair of neighbours, so that a phrase ranks higher. */
function tokenize(text: string): string[] {
  const list = `a about after all an and any are as at be been but by can could did do does for from getting
    got has have how i if in into is it its me much my need of on or our s should so t that the their them
    then there these they this to use using want was way we what when where which while why will with
    would you your`;
  const filler = new Set(list.split(/\s+/));
  const all =
    text
      .toLowerCase()
      .replaceAll(/\w+n['’]t\b|cannot/g, "not")
      .match(/[\p{L}\p{N}]+/gu) ?? [];
  const words = all.filter((word) => !filler.has(word));
  if (words.length === 0) return all;
  return [...words.slice(1).map((word, at) => `${words[at]} ${word}`), ...words];
}

/** Cuts off English endings, so that "compacted" finds "compaction". Hits are highlighted by their stem. */
function stem(term: string): string {
  return term
    .replaceAll(/(?<=\w{3})(ies|ied|(?<![su])s)\b/g, "")
    .replaceAll(/(?<=\w{3})(ation|ating|ated|ate|(?<=[st])ion|ment|ing|(?<!e)ed|ure|e|y)\b/g, "")
    .replaceAll(/(?<=\w\w)([gnpt])\1\b/g, "$1");
}

/** For the stem of a word in the manual, the stems of the words that people may type instead. */
const alternatives = new Map<string, string[]>();
for (const [written, typed] of Object.entries(synonyms)) {
  const key = stem(written);
  alternatives.set(key, [...(alternatives.get(key) ?? []), ...typed.split(", ").map(stem)]);
}

/** Indexes a term under its synonyms too. A heading's pairs get theirs, so "add node" is "add member". */
function indexedTerms(term: string, field?: string): string[] {
  const stemmed = stem(term);
  const variants = (each: string): string[] => [each, ...(alternatives.get(each) ?? [])];
  const [first = "", second] = stemmed.split(" ");
  if (second === undefined || field !== "title") return variants(stemmed);
  const pairs = variants(first).flatMap((a) => variants(second).map((b) => `${a} ${b}`));
  return [...new Set([...variants(stemmed), ...pairs])];
}

/** Guides come first, then the reference, then the pages for maintainers. The indexes are left out. */
function boostDocument(id: string): number {
  if (/#clean-up$|(docs|reference|internals)\/#/.test(id)) return 0;
  if (/\/adr\/|CHANGELOG|\/api-/.test(id)) return 0.2;
  if (/\/internals\/|\/ARCHITECTURE\./.test(id)) return 0.3;
  return id.includes("/reference/") ? 0.5 : 1;
}

export interface Section {
  readonly anchor: string;
  /** The headings above the section, and its own. The search shows them as HTML. */
  readonly titles: string[];
  readonly text: string;
}

/** Splits a page at its headings. */
export function sectionsOf(page: string): Section[] {
  const lines = page.split("\n");
  const starts = withoutFences(page)
    .split("\n")
    .flatMap((line, at) => (/^#+ ./.test(line) ? [at] : []));
  const above: string[] = [];
  return headingsOf(page).map(({ level, title, anchor }, at) => {
    above.length = level - 1;
    above.push(title.replaceAll(/[`\\]/g, "").replaceAll("&", "&amp;").replaceAll("<", "&lt;"));
    const body = lines.slice(starts[at]! + 1, starts[at + 1]).join("\n");
    const text = body.replaceAll(linkPattern, "").replaceAll(/^```.*|<!--.*?-->/gm, "");
    return { anchor, titles: above.filter(Boolean), text };
  });
}

export const options = { tokenize, processTerm: indexedTerms };

export const searchOptions = {
  tokenize,
  processTerm: stem,
  boostDocument,
  boost: { title: 3, titles: 1.5, text: 2 },
  // The last word may be unfinished, and a long one mistyped.
  prefix: (term: string, at: number, terms: string[]): boolean =>
    at === terms.length - 1 && term.length > 2,
  fuzzy: (term: string): number => (term.length > 5 && !term.includes(" ") ? 1 : 0),
  weights: { prefix: 0.2, fuzzy: 0.2 },
};
