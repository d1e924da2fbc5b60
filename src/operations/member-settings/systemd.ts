// Environment files and units, read as systemd reads them (systemd.exec(5), systemd.service(5)).
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { errorText } from "../../base/index.ts";
import { type MemberSettings, settingsOfFlags } from "./settings.ts";
import { readText, refuse } from "./text-file.ts";

type Variables = Pick<MemberSettings, "environment" | "unknown">;

/** @throws OperationError that names the line which is no assignment. */
export const readEnvironmentFile = (path: string): Variables => variablesOf(readText(path), path);

/** Matches a blank line, a comment, or an assignment. Only quotes that begin a value are special. */
const statement =
  /[ \t]*(?:[#;].*|(?:export[ \t]+)?(\w+)[ \t]*=[ \t]*(?:"((?:[^"\\]|\\[^])*)"|'([^']*)'|(?!["']))((?:[^\\\n]|\\[^])*))?(?:\n|$)/y;

export function variablesOf(text: string, path: string): Variables {
  const values = new Map<string, string>();
  const doubts = new Map<string, string>();
  for (let at = 0; at < text.length; at = statement.lastIndex) {
    const where = (): string => `${path}:${text.slice(0, at).split("\n").length}`;
    statement.lastIndex = at;
    const [, name, double, single, rest = ""] =
      statement.exec(text) ?? refuse(where(), 'expected NAME=value or NAME="value"');
    if (name === undefined) continue;
    const quoted = double?.replaceAll(/\\\n|\\(["\\`$])/g, "$1") ?? single;
    const plain = rest.replaceAll(/\\\n|\\(.)/g, "$1").trim();
    values.set(name, (quoted ?? "") + plain);
    doubts.delete(name);
    if (!name.startsWith("ETCD_")) continue;
    if (/[ \t]#/.test(rest))
      doubts.set(name, `${where()}: systemd keeps the comment after ${name} as part of its value`);
    else if (single === undefined && /\$[{(A-Z_]/.test(values.get(name)!))
      doubts.set(name, `${where()}: ${name} names a variable, which was not replaced`);
  }
  return { environment: Object.fromEntries(values), unknown: [...doubts.values()] };
}

/** Of two drop-ins with one name, that in the later folder counts (systemd.unit(5)). */
const unitFolders = ["/lib", "/usr/lib", "/usr/local/lib", "/run", "/etc"].map(
  (top) => `${top}/systemd/system`,
);

/** Appends the files of `NAME.service.d`. For a unit outside of systemd's folders, only those beside it. */
export function withDropIns(text: string, path: string): string {
  const own = dirname(resolve(path));
  const dropIns = new Map<string, string>();
  for (const parent of unitFolders.includes(own) ? unitFolders : [own]) {
    const folder = join(parent, `${basename(path)}.d`);
    try {
      for (const name of existsSync(folder) ? readdirSync(folder) : [])
        if (name.endsWith(".conf")) dropIns.set(name, join(folder, name));
    } catch (error) {
      refuse(folder, `cannot be read: ${errorText(error)}`);
    }
  }
  return [text, ...[...dropIns.keys()].toSorted().map((name) => readText(dropIns.get(name)!))].join(
    "\n",
  );
}

/** Reads a unit, or what `systemctl cat` prints: the unit and its drop-ins. */
export function unitSettings(text: string, path: string): MemberSettings {
  const joined = text.replaceAll(/^[ \t]*[#;].*\n/gm, "").replaceAll("\\\n", " ");
  /** An empty assignment drops the earlier ones. */
  const listOf = (key: string): string[] => {
    const lines = joined.matchAll(new RegExp(`^[ \\t]*${key}[ \\t]*=(.*)$`, "gm"));
    const all = [...lines].map(([, value]) => value!.trim());
    return all.slice(all.lastIndexOf("") + 1);
  };
  const environment: Record<string, string> = {};
  const unknown: string[] = [];
  for (const word of listOf("Environment").flatMap(wordsOf)) {
    const [name = ""] = word.split("=", 1);
    environment[name] = word.slice(name.length + 1);
  }
  const inUnit = { ...environment };
  for (const entry of listOf("EnvironmentFile")) {
    const file = entry.replace(/^-/, "");
    if (!existsSync(file)) {
      unknown.push(`${path} names the environment file ${file}, which was not found`);
      continue;
    }
    const read = readEnvironmentFile(file);
    Object.assign(environment, read.environment);
    unknown.push(...read.unknown);
  }
  const [program = "", ...words] = wordsOf(listOf("ExecStart").at(-1) ?? "");
  const argv = argumentsOf([program, ...words.flatMap((word) => expand(word, environment))], path);
  const written = Object.entries(inUnit).filter(([name, value]) => environment[name] === value);
  for (const word of [...words, ...written.map((pair) => pair.join("="))])
    if (/%[a-z]/i.test(word)) unknown.push(`${path}: the specifier in ${word} was not replaced`);
  const restrictions = restrictionsOf(listOf);
  return { ...settingsOfFlags(argv), kind: "systemd unit", environment, unknown, restrictions };
}

/** Node compiles code as it runs, and protects it with memory keys. */
function restrictionsOf(listOf: (key: string) => string[]): string[] {
  const denies = listOf("MemoryDenyWriteExecute").at(-1) ?? "";
  const filters = listOf("SystemCallFilter");
  // The first line decides whether the filter lists what is allowed.
  const allowed = filters[0]?.startsWith("~") ? [] : filters.filter((one) => !one.startsWith("~"));
  const lacksKeys = allowed.length > 0 && !allowed.some((one) => /@pkey|pkey_alloc/.test(one));
  return [
    ...(/^(?:1|yes|true|on)$/i.test(denies) ? [`MemoryDenyWriteExecute=${denies}`] : []),
    ...(lacksKeys ? [`SystemCallFilter=${allowed.join(" ")}`] : []),
  ];
}

/** Returns what follows the program. A shell or a wrapper script could add anything, so it is refused. */
export function argumentsOf([program = "", ...rest]: readonly string[], path: string): string[] {
  if (/(?:^|\/)etcd$/.test(program)) return rest;
  if (/(?:^|\/)quorate$/.test(program) && rest[0] === "serve") return rest.slice(1);
  const starts = program === "" ? "has no command" : `starts ${program}, not etcd itself`;
  return refuse(path, `${starts}; give etcd's flags or its environment file instead`);
}

const wordsOf = (line: string): string[] =>
  (line.match(/(?:"(?:[^"\\]|\\.)*"|'[^']*'|\S)+/g) ?? []).map((word) =>
    word.replaceAll(/"((?:[^"\\]|\\.)*)"|'([^']*)'/g, (_, double?: string, single?: string) =>
      double === undefined ? single! : double.replaceAll(/\\(.)/g, "$1"),
    ),
  );

/** `$NAME` alone becomes any number of words, and `${NAME}` stays within its word. */
const expand = (word: string, environment: Variables["environment"]): string[] =>
  /^\$\w+$/.test(word)
    ? wordsOf(environment[word.slice(1)] ?? "")
    : [word.replaceAll(/\$\{(\w+)\}/g, (_, name: string) => environment[name] ?? "")];
