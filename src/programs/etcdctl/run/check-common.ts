// What `check perf` and `check datascale` share: their load sizes, the check for an empty prefix, and the
// cleanup.
import { quoteText } from "../../../base/index.ts";
import { methods, prefixEnd } from "../../../client/wire/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import type { Client } from "../cluster/client.ts";
import { bytesOf } from "../../../terminal/input/index.ts";
import { suggestedCommand } from "../../../terminal/printing/index.ts";

export type Load = "s" | "m" | "l" | "xl";
const loads: Readonly<Record<string, Load>> = {
  s: "s",
  small: "s",
  m: "m",
  medium: "m",
  l: "l",
  large: "l",
  xl: "xl",
  xLarge: "xl",
};

/** The limit for deleting or compacting what a check has written. */
const cleanupTimeoutMs = 30_000;

export function loadOf({ flags }: Call): Load {
  const text = flags.string("load");
  const load = Object.hasOwn(loads, text) ? loads[text] : undefined;
  if (load === undefined) throw new ExitError(4, `unknown load option ${text}`);
  return load;
}

export const belowPrefix = (prefix: string): { key: Uint8Array; rangeEnd: Uint8Array } => ({
  key: bytesOf(prefix),
  rangeEnd: prefixEnd(bytesOf(prefix)),
});

/** Fails if the prefix has keys, because the check deletes everything under it afterwards. */
export async function mustBeEmpty(client: Client, prefix: string, advice: string): Promise<void> {
  const { kvs } = await client.ask(methods.range, { ...belowPrefix(prefix), limit: 1 });
  if (kvs.length === 0) return;
  const command = suggestedCommand(client.call, ["etcdctl", "del", "--prefix"], { key: prefix });
  throw new ExitError(
    3,
    `prefix ${quoteText(prefix)} has keys. ${advice}`,
    `for this cluster, the command is: ${command}`,
  );
}

export async function compactAt(client: Client, revision: number): Promise<void> {
  client.call.out(`Compacting with revision ${revision}\n`);
  const request = { revision, physical: true };
  await client.ask(methods.compact, request, { timeoutMs: cleanupTimeoutMs });
  client.call.out(`Compacted with revision ${revision}\n`);
}

export async function defragmentAll(client: Client): Promise<void> {
  for (const endpoint of client.settings.endpoints) {
    client.call.out(`Defragmenting ${quoteText(endpoint)}\n`);
    await client.ask(methods.defragment, {}, { timeoutMs: cleanupTimeoutMs, endpoint });
    client.call.out(`Defragmented ${quoteText(endpoint)}\n`);
  }
}
