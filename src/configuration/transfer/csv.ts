// Tables with the columns `key` and `value` (RFC 4180), as spreadsheets save them.
import { unescaped } from "../../values/index.ts";
import { type ImportFile, quoted } from "./import-file.ts";

const knownColumns = ["key", "value", "version", "mod_revision"];
/** A title may stand above the header. */
const headerLineMax = 10;
const separators = [",", ";", "\t", "|"];

/** What `csvLine` puts before a cell that a spreadsheet would take for a formula. */
const formulaGuard = /^'(?=\s*[=+\-@＝＋－＠])/;

const columnName = (cell: string): string =>
  cell.trim().replaceAll(/^"|"$/g, "").trim().toLowerCase().replaceAll(/[ -]/g, "_");

/** The line that names both columns, and what separates them. */
export function findHeader(text: string): { line: number; separator: string } | undefined {
  for (const [at, line] of text.split("\n", headerLineMax).entries()) {
    const separator = separators.find((each) => {
      const names = line.split(each, 100).map(columnName);
      return names.includes("key") && names.includes("value");
    });
    if (separator !== undefined) return { line: at + 1, separator };
  }
  return undefined;
}

/**
 * Our own CSV has escapes such as `\n`. If `isEscaped` is undefined, such a file is recognized by its
 * extra columns.
 */
export function readCsv(file: ImportFile, isEscaped: boolean | undefined): "csv" | "plain-csv" {
  const header =
    findHeader(file.text) ??
    file.refuse(1, "expected a header with the columns key and value, such as key,value");
  const [first, ...rows] = rowsOf(file, header);
  const columns = first!.cells.map(columnName);
  for (const [at, name] of columns.entries()) {
    if (name === "") continue;
    if (!knownColumns.includes(name))
      file.refuse(
        header.line,
        `unknown column ${quoted(first!.cells[at]!)}. Expected key and value`,
      );
    if (columns.indexOf(name) !== at) file.refuse(header.line, `the column ${name} appears twice`);
  }
  const isOurs = isEscaped ?? (columns.includes("mod_revision") || undefined);
  const escapedLines: number[] = [];
  for (const { line, cells } of rows) {
    if (cells.every((cell) => cell === "")) continue;
    // Files that were joined repeat the header.
    const isHeader =
      cells.length === columns.length &&
      cells.every((cell, at) => columnName(cell) === columns[at]);
    if (isHeader || cells.every((cell) => cell.trim() === "")) {
      file.note(
        line,
        "reading",
        `rows that ${isHeader ? "repeat the header" : "are blank"} are skipped`,
      );
      continue;
    }
    const [key, value] = ["key", "value"].map((name) => cells[columns.indexOf(name)]);
    if (
      key === undefined ||
      value === undefined ||
      cells.some((cell, at) => cell !== "" && !columns[at])
    )
      file.refuse(
        line,
        `this row has ${cells.length} cells, which does not match the header. ` +
          "A cell that contains a separator needs double quotes",
      );
    const read = (cell: string): Uint8Array => {
      const [literal, decoded] = [Buffer.from(cell), unescaped(cell.replace(formulaGuard, ""))];
      if (isOurs === undefined && !literal.equals(decoded))
        file.refuse(
          line,
          "a cell may contain an escape sequence. " +
            "Choose the format csv to decode it as in Quorate's exports, " +
            "or plain-csv to import it as written",
        );
      if (isOurs === true && !literal.equals(decoded)) escapedLines.push(line);
      return isOurs === true ? decoded : literal;
    };
    if (value === "" && /^(?:total|sum)$/i.test(key))
      file.note(line, "syntax", `${quoted(key)} looks like a row of totals, but is read as a key`);
    file.add(line, read(key), read(value));
  }
  if (escapedLines.length > 0)
    file.note(
      escapedLines[0]!,
      "reading",
      `escapes such as \\n are decoded in ${escapedLines.length} of the cells, ` +
        "starting here. The format plain-csv stores them as written",
    );
  return isOurs === true ? "csv" : "plain-csv";
}

function rowsOf(file: ImportFile, header: { line: number; separator: string }) {
  const { text } = file;
  const above = text.split("\n", header.line - 1);
  if (above.some((line) => /[^\s,;|]/.test(line) && !/^sep=.$/.test(line)))
    file.note(1, "reading", "the lines above the header are skipped");
  // In a file whose header has a space after the separator, such spaces belong to no cell.
  const padding = text.split("\n", header.line).at(-1)!.includes(`${header.separator} `)
    ? " *"
    : "";
  const stop = `[${header.separator}\\n]`;
  const cell = new RegExp(
    `(?: *"([^"]*(?:""[^"]*)*)" *|(?! *")${padding}([^${header.separator}\\n]*))(${stop}|$)`,
    "y",
  );
  cell.lastIndex = above.reduce((sum, { length }) => sum + length + 1, 0);
  const rows: { line: number; cells: string[] }[] = [];
  for (let { line } = header; cell.lastIndex < text.length;) {
    const row = { line, cells: [] as string[] };
    for (let end = header.separator; end === header.separator;) {
      const match =
        cell.exec(text) ??
        file.refuse(line, 'a cell has unbalanced quotes. Write "" for a quote inside a cell');
      const [all, inQuotes, bare] = match;
      end = match[3]!;
      const written = inQuotes === undefined ? bare! : `"${inQuotes}"`;
      if (all !== written + end) file.note(line, "reading", "spaces around cells are dropped");
      // A line break inside quotes is a part of the value, so it stays as the file has it.
      const value = inQuotes?.replaceAll("\n", () => file.lineEndings[line++ - 1]!);
      if (value?.includes("\r\n") === true)
        file.note(row.line, "reading", "CRLF inside a cell is stored as CRLF");
      row.cells.push(value?.replaceAll('""', '"') ?? bare!);
      if (end === "\n") line++;
    }
    rows.push(row);
  }
  return rows;
}
