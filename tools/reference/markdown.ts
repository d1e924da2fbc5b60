// Pieces of Markdown that the reference pages share.

export const regenerate = "npm run docs:reference";

/** Joins the parts into a page. */
export const page = (title: string, ...parts: readonly string[]): string =>
  `${[`# ${title}`, `<!-- Made from the code by \`${regenerate}\`. Do not edit. -->`, ...parts]
    .filter((part) => part !== "")
    .join("\n\n")}\n`;

export const code = (text: string): string => (text === "" ? "" : `\`${text}\``);

export const fenced = (text: string): string => `\`\`\`text\n${text.trimEnd()}\n\`\`\``;

/** Escapes a help text, so that Markdown shows it as it is. */
export const plain = (text: string): string =>
  text
    .replaceAll(/\s+/g, " ")
    .trim()
    .split(/(`[^`]*`)/)
    .map((part, at) => (at % 2 === 1 ? part : part.replaceAll(/[<*[\\]/g, String.raw`\$&`)))
    .join("");

/** Returns nothing for a table without rows. */
export function table(heads: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return "";
  return [heads, heads.map(() => "---"), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll("|", String.raw`\|`)).join(" | ")} |`)
    .join("\n");
}
