// Three indexes list the manual's pages. The site's sidebar is made from them.
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { root } from "./site-tools.ts";

export const guidesIndex = "docs/README.md";
export const referenceIndex = "docs/reference/README.md";
export const maintainersIndex = "docs/internals/README.md";
export const indexPages = [guidesIndex, referenceIndex, maintainersIndex];

export interface Section {
  readonly title: string;
  /** Paths are from the repository's root. */
  readonly entries: readonly { readonly title: string; readonly path: string }[];
}

/** Each table row or list item that begins with a link is a page, and the heading above it is its section. */
export function sectionsOfIndex(indexPage: string): Section[] {
  const [, ...parts] = readFileSync(join(root, indexPage), "utf8").split(/^#{2,3} /m);
  return parts
    .map((part) => ({
      title: part.slice(0, part.indexOf("\n")),
      entries: [...part.matchAll(/^[|-] \[([^\]]+)\]\(([^)#]+\.md)\)/gm)].map(
        ([, title = "", target = ""]) => ({
          title: title.replaceAll("`", ""),
          path: posix.join(posix.dirname(indexPage), target),
        }),
      ),
    }))
    .filter(({ entries }) => entries.length > 0);
}

export const readIndex = (): Section[] => indexPages.flatMap(sectionsOfIndex);
