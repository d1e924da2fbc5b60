// NAME.setup: all that one machine needs, as JSON. It has the member's key, but neither the CA's nor a user's.
import { createHash } from "node:crypto";
import { readIfExists, refuse } from "../machine/index.ts";
import { certificatesOf, includes, pemOf } from "./authority.ts";
import { hostOf, membersOf, settingsOf, variablesIn } from "./member-list.ts";
import type { SetupFolder } from "./setup-folder.ts";

const format = "quorate machine file 1";

/** What a machine compares with, to learn what was changed on the workstation. */
export interface Baseline {
  readonly settings: string;
  /** The SHA-256 of each file, by its name. */
  readonly digests: Readonly<Record<string, string>>;
}

export interface MachineFile {
  readonly format: string;
  readonly name: string;
  readonly writtenMs: number;
  /** The text of etcd.conf. */
  readonly settings: string;
  /** The text of each file that the settings name in /etc/etcd, by its name. */
  readonly files: Readonly<Record<string, string>>;
  /** The CAs that the setup has stopped trusting, as PEM. */
  readonly retired: string;
  /** The folder as it was before a command first changed it, for a machine that was set up by hand. */
  readonly original: Baseline;
}

export const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex");

export const digestsOf = (files: MachineFile["files"]): Baseline["digests"] =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [name, digestOf(text)]));

/** The name of the file that a setting's value names, if it is directly in /etc/etcd. */
export const fileNameOf = (value = ""): string | undefined =>
  /^\/etc\/etcd\/(\w[\w.@-]*)$/.exec(value)?.[1];

/** Writes the file of each member whose settings or files have changed, and says what to do with them. */
export function writeMachineFiles(folder: SetupFolder): void {
  const pattern = folder.read("etcd.conf");
  if (pattern === undefined) return;
  const trusted = certificatesOf(folder.read("ca.crt"));
  const retired = pemOf(
    certificatesOf(folder.read("ca.retired.crt")).filter((one) => !includes(trusted, one)),
  );
  const missing = new Set<string>();
  for (const [name, urls] of membersOf(variablesIn(pattern))) {
    if (name.includes("/")) refuse(`the member's name "${name}" cannot be a file name`);
    const settings = settingsOf(pattern, name, hostOf(urls));
    const [files, originals]: Record<string, string>[] = [{}, {}];
    for (const file of Object.values(variablesIn(settings)).flatMap(
      (value) => fileNameOf(value) ?? [],
    )) {
      if (/^(?:ca|root)\.(?:.*\.)?key$/.test(file))
        refuse(`etcd.conf names ${file}, which must stay off the machines`);
      const text = folder.read(file);
      if (text?.trim() === "" && /\.(?:key|crt|password|credentials)$/.test(file))
        refuse(
          `${file} is empty. Copy it back, from your safe copy or from /etc/etcd of a machine`,
        );
      if (text === undefined) missing.add(file);
      else [files![file], originals![file]] = [text, folder.read(`${file}.orig`) ?? text];
    }
    const original = {
      settings: settingsOf(folder.read("etcd.conf.orig") ?? pattern, name, hostOf(urls)),
      digests: digestsOf(originals!),
    };
    const textAt = (writtenMs: number): string => {
      const file: MachineFile = {
        format,
        name,
        writtenMs,
        settings,
        files: files!,
        retired,
        original,
      };
      return `${JSON.stringify(file, undefined, 2)}\n`;
    };
    const before = folder.read(`${name}.setup`) ?? "";
    const beforeMs = Number(/"writtenMs": (\d+)/.exec(before)?.[1] ?? 0);
    if (before !== textAt(beforeMs))
      folder.write(`${name}.setup`, textAt(Math.max(Date.now(), beforeMs + 1)));
  }
  if (missing.size > 0)
    folder.notes.push(
      `This folder lacks ${[...missing].join(", ")}. A machine keeps its own, and a new one needs a copy in /etc/etcd.`,
    );
  const written = folder.changes.filter(
    ({ name, action }) => name.endsWith(".setup") && action !== "remove",
  );
  if (written.length === 0) return;
  folder.notes.push(
    "Copy each of these files to its machine, and run this there as root, new machines first:",
    ...written.map(({ name }) => `  quorate install ${name}`),
  );
}

export function readMachineFile(path: string): MachineFile {
  const text = readIfExists(path) ?? refuse(`${path} does not exist`);
  let file: Partial<MachineFile> | null | undefined;
  try {
    file = JSON.parse(text.replace(/^\uFEFF/, "")) as typeof file;
  } catch {
    // The parser's message would quote the file, which holds keys.
  }
  const texts = [file?.name, file?.settings, file?.retired, file?.original?.settings];
  const isWhole =
    file?.format === format &&
    [...texts, ...Object.values(file.files ?? [undefined])].every(
      (one) => typeof one === "string",
    ) &&
    typeof file.writtenMs === "number" &&
    typeof file.original?.digests === "object";
  if (!isWhole)
    refuse(`${path} is not a whole machine file of this version's quorate init, such as m1.setup`);
  return file as MachineFile;
}
