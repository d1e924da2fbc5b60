// The configuration of a member that another program starts: `startServer` and the test servers.
import { type Config, configFrom, flagTable, parseFlags, readConfigFile } from "../config/index.ts";

type Flags = Readonly<Record<string, string | number | boolean | undefined>>;

/** Flags that only make the program `etcd` exit or print a warning, and so have no effect here. */
const idleFlags = ["h", "help", "version", "memory-mlock"];
const warned = new Set<string>();

interface Embedder {
  readonly name: string;
  /** These apply where neither a flag nor the file gives a value. */
  readonly defaults?: Readonly<Record<string, string>>;
  /** Further flags that the embedding program does not implement. */
  readonly ignores?: readonly string[];
  /** Returns the value to use for a flag, wherever it came from. */
  readonly rewrite?: (name: string, value: string) => string;
}

/**
 * Reads `config-file` if it is given. Unlike on a command line, the other flags then override the file,
 * so that none is dropped. A flag without an effect causes one warning.
 */
export async function embeddedConfig(flags: Flags, embedder: Embedder): Promise<Config> {
  const entries = Object.entries(flags).filter(
    ([, value]) => value !== undefined && value !== null,
  );
  // The parser stops at --help, which would drop the flags after it.
  const words = entries
    .filter(([name]) => name !== "h" && name !== "help")
    .map(([name, value]) => `--${name}=${value}`);
  const line = parseFlags(words, {});
  const path = line.text.get("config-file")!;
  const values = path === "" ? line : await readConfigFile(path);
  const [text, given] = [new Map(values.text), new Set([...values.given, ...line.given])];
  for (const name of line.given) text.set(name, line.text.get(name)!);
  // A member rereads its configuration file to warn of problems that would prevent a restart. Here
  // the file is only part of the configuration, so that check would be wrong.
  text.set("config-file", "");
  const old = path === "" ? line.old : [...values.old, ...line.old];
  for (const [name, value] of Object.entries(embedder.defaults ?? {}))
    if (!given.has(name)) text.set(name, value);
  for (const name of [...idleFlags, ...(embedder.ignores ?? [])]) {
    const value = text.get(name) ?? String(flags[name] ?? false);
    if (value === (flagTable.get(name)?.initial ?? "false") || value === "off") continue;
    warnOnce(`${embedder.name} ignores the flag ${name}`, "QUORATE_IGNORED_FLAG");
  }
  for (const [name, value] of text) text.set(name, embedder.rewrite?.(name, value) ?? value);
  const config = configFrom({ ...values, text, given, old });
  for (const note of config.oldSettings)
    warnOnce(`${note.setting} ${note.text}`, "QUORATE_OLD_FLAG");
  return config;
}

function warnOnce(warning: string, code: string): void {
  if (!warned.has(warning)) process.emitWarning(warning, { code });
  warned.add(warning);
}
