// Copies the manual into the form that VitePress reads. Pages keep their places, so relative links hold.
import { cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { isExternal, linkPattern } from "./markdown.ts";
import { root } from "./site-tools.ts";

/** A folder's README is its front page. */
export const sitePathOf = (path: string): string => path.replace(/(^|\/)README\.md/, "$1index.md");

/** Browsers show a file with this ending, where they would download the original. */
const asText = (path: string): string => (path.endsWith(".json") ? path : `${path}.txt`);

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/** Writes the pages to `folder`, and the other files that they link to into its `public` folder. */
export function stagePages(folder: string): void {
  // A set also visits what is added while it is read, so linked pages are followed.
  const pages = new Set(
    globSync(["*.md", "docs/**/*.md"], { cwd: root }).map((path) => path.replaceAll("\\", "/")),
  );

  function relink(page: string, target: string, title: string | undefined): string {
    const from = posix.dirname(page);
    const [file = ""] = target.split("#");
    if (isExternal(target)) return target;
    // As Markdown, such a link leads to the list of the playground's scenes. On the site it opens one.
    if (target.endsWith("#scenes") && title?.startsWith("#")) {
      return `${posix.relative(from, "playground/index.html")}${title}`;
    }
    if (file === "") return target;
    const path = posix.join(from, file);
    if (path.endsWith(".md")) {
      pages.add(path);
      return sitePathOf(target);
    }
    if (/\.(png|svg)$/.test(path)) {
      cpSync(join(root, path), join(folder, path));
      return target.startsWith(".") ? target : `./${target}`;
    }
    cpSync(join(root, path), join(folder, "public", asText(path)));
    return asText(file);
  }

  for (const page of pages) {
    const parts = readFileSync(join(root, page), "utf8").split(/(^ *```[^]*?^ *```$)/m);
    const staged = parts.map((part, at) =>
      at % 2 === 1
        ? part.replace(/^( *```\S*).*/, "$1")
        : part
            .replaceAll(/ ?<!--[^]*?-->/g, "")
            .replaceAll(
              linkPattern,
              (_, target: string, title?: string) => `](${relink(page, target, title)})`,
            ),
    );
    write(join(folder, sitePathOf(page)), staged.join(""));
  }
}
