// Flags that a member needs for one start. They stand in its settings file between two marks, so that
// whoever opens the file sees them, and the next run finds them after an interruption.
import { statSync } from "node:fs";
import { readIfExists, refuse, variableOf, withVariables, writeDurably } from "../machine/index.ts";
import { type LocalMember, readLocalMember } from "./local-member.ts";

const [begin, end] = [
  "# quorate recover has added these lines for one start.",
  "# End of the lines of quorate recover.",
];
const added = new RegExp(`^${begin}\\n[^]*?^${end}\\n?`, "m");
/** YAML allows each key only once. */
const hidden = "#quorate recover# ";

/** The last environment file overrides the others. */
export const settingsFileOf = ({ service }: LocalMember): string =>
  service.configFile ??
  service.environmentFiles.findLast((path) => readIfExists(path) !== undefined) ??
  refuse(`${service.path} has no EnvironmentFile= in which a flag could be set`);

function rewrite(path: string, change: (text: string) => string): void {
  const [text, stat] = [readIfExists(path)!, statSync(path)];
  if (change(text) !== text) writeDurably(path, change(text), stat.mode & 0o777, stat);
}

const withoutAdded = (text: string): string => text.replace(added, "").replaceAll(hidden, "");

const filesWithAdded = ({ service }: LocalMember): string[] =>
  [service.configFile ?? [], service.environmentFiles]
    .flat()
    .filter((path) => added.test(readIfExists(path) ?? ""));

export const hasAddedFlags = (member: LocalMember): boolean => filesWithAdded(member).length > 0;

export function removeFlags(member: LocalMember): void {
  for (const path of filesWithAdded(member)) rewrite(path, withoutAdded);
}

export async function addFlags(
  member: LocalMember,
  flags: Readonly<Record<string, string>>,
): Promise<void> {
  const [path, entries] = [settingsFileOf(member), Object.entries(flags)];
  rewrite(path, (text) => {
    let own = withoutAdded(text).replace(/(?<=[^\n])$/, "\n");
    let lines = withVariables(
      "",
      Object.fromEntries(entries.map(([flag, value]) => [variableOf(flag), value])),
    );
    if (member.service.configFile !== undefined) {
      own = own.replaceAll(
        new RegExp(`^(?=(?:${Object.keys(flags).join("|")})\\s*:)`, "gm"),
        hidden,
      );
      lines = entries.map(([flag, value]) => `${flag}: ${value}\n`).join("");
    }
    return `${own}${begin}\n${lines}${end}\n`;
  });
  const settings = (await readLocalMember().catch(() => undefined))?.config.settings;
  if (entries.every(([flag, value]) => settings?.get(flag) === value)) return;
  removeFlags(member);
  refuse(
    `${path} cannot give the member --${Object.keys(flags).join(" and --")}. Follow docs/recovery-by-hand.md`,
  );
}
