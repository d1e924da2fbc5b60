// A table as etcd's tools draw it: names centred in capitals, values at the right (tablewriter v1).

const lines = { top: "┌┬┐", middle: "├┼┤", bottom: "└┴┘" } as const;

export function tableText(
  columns: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  const widths = columns.map((name, at) =>
    rows.reduce((width, row) => Math.max(width, widthOf(row[at] ?? "")), widthOf(name)),
  );
  const line = ([left, cross, right]: string): string =>
    `${left}${widths.map((width) => "─".repeat(width + 2)).join(cross)}${right}`;
  const row = (cells: readonly string[], pad: typeof padLeft): string =>
    `│${widths.map((width, at) => ` ${pad(cells[at] ?? "", width)} `).join("│")}│`;
  const names = columns.map((name) => name.toUpperCase());
  return [
    line(lines.top),
    row(names, padBoth),
    line(lines.middle),
    ...rows.map((cells) => row(cells, padLeft)),
    line(lines.bottom),
    "",
  ].join("\n");
}

const padLeft = (text: string, width: number): string => " ".repeat(width - widthOf(text)) + text;

function padBoth(text: string, width: number): string {
  const free = width - widthOf(text);
  const left = Math.floor(free / 2);
  return " ".repeat(left) + text + " ".repeat(free - left);
}

/** East Asian characters and emoji are two columns wide on a terminal. */
const wide = new RegExp(
  "[\\u1100-\\u115f\\u2e80-\\u303e\\u3041-\\ua4cf\\uac00-\\ud7a3\\uf900-\\ufaff\\ufe30-\\ufe6f" +
    "\\uff00-\\uff60\\uffe0-\\uffe6\\u{1f300}-\\u{1faff}\\u{20000}-\\u{3fffd}]",
  "gu",
);
const widthOf = (text: string): number => {
  const characters = text.normalize("NFC");
  return [...characters.matchAll(/./gsu)].length + [...characters.matchAll(wide)].length;
};
