// What a machine goes back to: the last stored settings with which its program was healthy, with the canary that has
// passed on them. The program may have come to depend on that canary, so it stays for as long as its values are wanted.
import * as v from "valibot";
import { bytesFromLatin1, encodeUtf8, latin1FromBytes } from "../../base/index.ts";
import { parseObject } from "../../settings/index.ts";
import type { Target } from "./attempts.ts";
import { type Program, responds } from "./program.ts";

const bytesShape = v.pipe(v.string(), v.transform(bytesFromLatin1));

const savedShape = v.object({
  version: v.literal(1),
  canary: v.string(),
  revision: v.number(),
  sources: v.record(v.string(), v.string()),
  keyCounts: v.array(v.number()),
  content: bytesShape,
  patch: v.array(v.object({ key: bytesShape, value: v.optional(bytesShape) })),
});

export function encodeCanary({ content, patch = [], ...rest }: Target): Uint8Array {
  const changes = patch.map(({ key, value }) => ({
    key: latin1FromBytes(key),
    value: value && latin1FromBytes(value),
  }));
  const saved = { version: 1, ...rest, content: latin1FromBytes(content), patch: changes };
  return encodeUtf8(JSON.stringify(saved));
}

function parseCanary(bytes: Uint8Array | undefined): Target | undefined {
  const parsed = bytes && parseObject(bytes);
  if (parsed === undefined || "problem" in parsed) return undefined;
  const result = v.safeParse(savedShape, parsed.fields);
  return result.success ? result.output : undefined;
}

export interface LastGood {
  /** Never a canary. Until the program has been healthy, it is what the program started with. */
  readonly stored: Uint8Array | undefined;
  readonly canary: Target | undefined;
  /** The name of the last canary that has passed, on any stored settings. */
  readonly passedName: string | undefined;
  /** An earlier process has saved them, so the program may have other settings. */
  readonly wasLoaded: boolean;
}

export const contentOf = ({ canary, stored }: LastGood): Uint8Array | undefined =>
  canary?.content ?? stored;

export async function loadLastGood(program: Program): Promise<LastGood> {
  const saved = await program.load("last-good");
  const canary = saved && parseCanary(await program.load("canary"));
  const stored = saved ?? (await program.inspect()).content;
  // An empty file that only sets the owner is nothing to go back to.
  const isPlaceholder = stored?.length === 0 && !responds(await program.check());
  return {
    stored: isPlaceholder ? undefined : stored,
    canary,
    passedName: canary?.canary,
    wasLoaded: saved !== undefined,
  };
}
