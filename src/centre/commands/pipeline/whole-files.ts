// Decides which arguments of `quorate apply` are stored whole. The user always names the key: a part of a
// path would be a guess.
import { stat } from "node:fs/promises";
import { basename, posix, relative, sep } from "node:path";
import { escapeForTerminal } from "../../../base/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import type { Definition } from "../../../settings/index.ts";
import { Refusal } from "../../command-support/index.ts";

export interface Source {
  readonly path: string;
  /** The key, without its prefix, that holds the whole file. Undefined if the file is read as settings. */
  readonly keyName?: string;
}

/** Returns the path from the working directory, with slashes. */
export const relativePathOf = (path: string): string => relative(".", path).replaceAll(sep, "/");

const refusal = (why: string, hint: string): Refusal =>
  new Refusal(escapeForTerminal(`nothing was applied, because ${why}`), escapeForTerminal(hint));

async function sourceOf(call: Call, path: string, { files, format }: Definition): Promise<Source> {
  const named = files.find((keyName) => path.startsWith(`${keyName}=`));
  if (named !== undefined && path === `${named}=`)
    throw new ExitError(128, `${escapeForTerminal(path)} lacks its path`);
  if (named !== undefined) return { path: path.slice(named.length + 1), keyName: named };
  const keyName = relativePathOf(path);
  const isListed = files.includes(keyName);
  const found = await stat(path).catch(() => undefined);
  if (found?.isDirectory() === true)
    throw refusal(`${path} is a directory`, "pass each of its files");
  if (!isListed && call.flags.isChanged("format")) return { path };
  if (files.length === 0 && format !== "raw") return { path };
  if (isListed) return { path, keyName };
  const similar = files.filter((each) => posix.basename(each) === basename(path));
  const listing = "add its key to the definition with `quorate app edit NAME --files KEY,KEY`";
  if (found === undefined && path.includes("="))
    throw refusal(`the definition's files do not list ${path.split("=", 1)[0]}`, listing);
  if (similar.length > 0)
    throw refusal(
      `${path} is not one of the definition's files, but has the name of one`,
      `pass ${similar.map((each) => `${each}=${path}`).join(" or ")}, or ${listing}. To read it as settings, pass --format`,
    );
  if (format === "raw") throw refusal(`the definition names no key for ${path}`, listing);
  return { path };
}

/** @throws Refusal if it is not certain how an argument is meant. */
export async function sourcesOf(call: Call, definition: Definition): Promise<Source[]> {
  const sources: Source[] = [];
  for (const argument of call.arguments) {
    const source = await sourceOf(call, argument, definition);
    if (source.keyName !== undefined && sources.some(({ keyName }) => keyName === source.keyName))
      throw refusal(`two files would be stored as ${source.keyName}`, "pass only one of them");
    sources.push(source);
  }
  return sources;
}
