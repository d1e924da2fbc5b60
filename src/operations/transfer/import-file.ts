// Reads lines of JSON or a list in YAML as they are really saved: with a byte order mark, CRLF, empty lines.
import { readFileSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import { errorText } from "../../base/index.ts";
import { OperationError } from "../connection/index.ts";
import { type ImportedPair, importedPair } from "./exported.ts";
import { shownText } from "../values/index.ts";

/** `-` is standard input. Throws at the first mistake, with its place. */
export async function readImportFile(file: string): Promise<ImportedPair[]> {
  const name = file === "-" ? "standard input" : shownText(file);
  let text: string;
  try {
    text = decode(file === "-" ? await buffer(process.stdin) : readFileSync(file));
  } catch (error) {
    throw new OperationError(`${name}: ${shownText(errorText(error))}`);
  }
  // Files that were joined have a byte order mark in the middle.
  const lines = text.replaceAll(/\r\n?/g, "\n").replaceAll("\n\uFEFF", "\n");
  const first = /^[ \t]*([^\s#/])/m.exec(lines)?.[1];
  return first === "{" ? fromJsonLines(lines, name) : fromYaml(lines, name);
}

/** Windows PowerShell redirects output as UTF-16. Other encodings are refused, not guessed. */
function decode(bytes: Buffer): string {
  const marks: Record<string, string> = { fffe: "utf-16le", feff: "utf-16be" };
  const encoding = marks[bytes.toString("hex", 0, 2)] ?? "utf-8";
  return new TextDecoder(encoding, { fatal: true }).decode(bytes);
}

const fromJsonLines = (text: string, name: string): ImportedPair[] =>
  text.split("\n").flatMap((line, at) => {
    if (/^\s*(?:#|\/\/|$)/.test(line)) return [];
    const place = `${name}:${at + 1}`;
    let pair: unknown;
    try {
      pair = JSON.parse(line);
    } catch {
      throw new OperationError(`${place}: this line is not whole JSON`);
    }
    return importedPair(pair, place);
  });

async function fromYaml(text: string, name: string): Promise<ImportedPair[]> {
  const { parseAllDocuments } = await import("yaml");
  // Every scalar is text as written: `value: 010` is not the number 10.
  const items = parseAllDocuments(text, { schema: "failsafe" }).flatMap((document): unknown[] => {
    let list: unknown;
    try {
      const [mistake] = [...document.errors, ...document.warnings];
      if (mistake !== undefined) throw mistake;
      list = document.toJS() || [];
    } catch (error) {
      const why = shownText(errorText(error).replace(/:?\n[^]*/, ""));
      throw new OperationError(`${name}: neither lines of JSON nor YAML: ${why}`);
    }
    if (!Array.isArray(list)) throw new OperationError(`${name}: there is no list of keys in it`);
    return list;
  });
  return items.map((pair, at) => importedPair(pair, `${name}, item ${at + 1}`));
}
