// docs/README.md is the one list of the manual's pages. The site's sidebar is made from it.
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { root } from "./site-tools.ts";

export const indexPage = "docs/README.md";

export interface Section {
  readonly title: string;
  /** Paths are from the repository's root. */
  readonly entries: readonly { readonly title: string; readonly path: string }[];
}

/** Each heading that has a table is a section, and each row that begins with a link is a page. */
export function readIndex(): Section[] {
  const [, ...parts] = readFileSync(join(root, indexPage), "utf8").split(/^#{2,3} /m);
  return parts
    .map((part) => ({
      title: part.slice(0, part.indexOf("\n")),
      entries: [...part.matchAll(/^\| \[([^\]]+)\]\(([^)#]+\.md)\) \|/gm)].map(
        ([, title = "", target = ""]) => ({
          title: title.replaceAll("`", ""),
          path: posix.join("docs", target),
        }),
      ),
    }))
    .filter(({ entries }) => entries.length > 0);
}
