// Parses the parts of Markdown that the checks and the site need: headings, links and fenced blocks.

export interface Fence {
  /** The line of the opening fence, from 1. */
  readonly line: number;
  readonly language: string;
  /** What follows the language: a file name, or `not run: REASON`. */
  readonly remark: string;
  readonly body: string;
  /** True if only blank lines lie between this block and the one before. */
  readonly followsBlock: boolean;
}

const fence = /^( *)```(\S*)[ \t]*(.*)\n([\s\S]*?)^\1```$/gm;

export function fencesOf(text: string): Fence[] {
  let end: number | undefined;
  return [...text.matchAll(fence)].map((match) => {
    const [whole, indent = "", language = "", remark = "", body = ""] = match;
    const followsBlock = end !== undefined && text.slice(end, match.index).trim() === "";
    end = match.index + whole.length;
    const line = text.slice(0, match.index).split("\n").length;
    return {
      line,
      language,
      remark,
      body: body.replaceAll(new RegExp(`^${indent}`, "gm"), ""),
      followsBlock,
    };
  });
}

/** Blanks the fenced blocks, and keeps the line numbers. */
export const withoutFences = (text: string): string =>
  text.replaceAll(fence, (block) => block.replaceAll(/[^\n]/g, ""));

/** Returns a heading's anchor, by GitHub's rule. */
export const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, "")
    .trim()
    .replaceAll(/\s/g, "-");

export interface Heading {
  readonly level: number;
  readonly title: string;
  /** A repeated heading gets a number, as on GitHub. */
  readonly anchor: string;
}

export function headingsOf(text: string): Heading[] {
  const taken = new Set<string>();
  return [...withoutFences(text).matchAll(/^(#+) (.+)$/gm)].map(([, marks = "", title = ""]) => {
    const first = anchorOf(title);
    let anchor = first;
    for (let count = 1; taken.has(anchor); count++) anchor = `${first}-${count}`;
    taken.add(anchor);
    return { level: marks.length, title, anchor };
  });
}

export const anchorsOf = (text: string): Set<string> =>
  new Set([
    ...headingsOf(text).map(({ anchor }) => anchor),
    ...[...text.matchAll(/<a id="([^"]+)">/g)].map(([, id = ""]) => id),
  ]);

/** Matches the end of a link or image. The groups are its target and its title. */
export const linkPattern = /\]\(([^)\s]+)(?: "([^"]*)")?\)/g;

export const isExternal = (target: string): boolean => /^[a-z]+:/.test(target);
