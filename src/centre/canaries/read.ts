// Reads the pointers and the recorded verdicts of canaries, and the requests that the pointers name.
import { type Etcd, isPermissionDenied, type Pair } from "../../client/index.ts";
import {
  canariesPrefix,
  canaryKeyOf,
  type CanaryPointer,
  type CanaryStatus,
  canaryStatusOf,
  type Invalid,
  parsePointer,
  type StoredCanaryFailure,
  targetOf,
} from "../../settings/index.ts";
import { escapeText } from "../values/index.ts";
import { listRanges } from "../ranges/index.ts";
import { mayHideKeys, type Permissions, readableParts } from "../permissions/index.ts";
import { readRequest } from "../requests/index.ts";
import {
  parsePasses,
  parseVerdicts,
  type Pass,
  type StoredVerdict,
  verdictsSuffix,
} from "./verdicts.ts";

/** How many pointers are looked at, and how many records of verdicts. */
export const pointersMax = 1000;

interface ReadOptions {
  readonly permissions?: Permissions | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface StoredPointer {
  readonly slot: string;
  /** The environment or the group. It is safe to show. */
  readonly label: string;
  /** The pointer's modification revision. */
  readonly startedAt: number;
  readonly pointer: CanaryPointer | Invalid;
}

export interface Canary extends StoredPointer {
  readonly pointer: CanaryPointer;
  readonly status: CanaryStatus;
}

export const labelOfSlot = (slot: string): string =>
  escapeText(slot.replace(/^\+(.*)\/canary$/s, "$1"));

const storedPointerOf = ({ key, bytes, modRevision }: Pair): StoredPointer => ({
  slot: key.slice(canariesPrefix.length),
  label: labelOfSlot(key.slice(canariesPrefix.length)),
  startedAt: modRevision,
  pointer: parsePointer(Uint8Array.from(bytes)),
});

export async function readPointer(
  etcd: Etcd,
  slot: string,
  { signal }: ReadOptions,
): Promise<StoredPointer | undefined> {
  const pair = await etcd.get(canaryKeyOf(slot), { signal });
  return pair && storedPointerOf(pair);
}

export interface SlotVerdict
  extends Omit<StoredVerdict, "time">, Pick<StoredPointer, "slot" | "label"> {
  /** Undefined if a machine has stored it. */
  readonly time: string | undefined;
}

export interface Slots {
  /** It has one more than `pointersMax` if there are too many. */
  readonly pointers: readonly StoredPointer[];
  readonly verdicts: readonly SlotVerdict[];
  readonly passes: readonly (Pass & { readonly slot: string })[];
  /** The slots whose verdicts are damaged. */
  readonly unreadable: readonly string[];
  /** A limit, or roles that are not known in advance, have ended the read. */
  readonly hasHiddenSlots: boolean;
}

/** Returns what the user may read. */
export async function readSlots(etcd: Etcd, { permissions, signal }: ReadOptions): Promise<Slots> {
  const pointers: StoredPointer[] = [];
  const verdicts: SlotVerdict[] = [];
  const unreadable: string[] = [];
  const passes: Slots["passes"][number][] = [];
  const slots = { pointers, verdicts, passes, unreadable };
  const ranges = readableParts({ prefix: canariesPrefix }, permissions);
  let recordCount = 0;
  try {
    for await (const pair of listRanges(etcd, ranges, { signal })) {
      if (pair.key.endsWith(verdictsSuffix)) {
        const slot = pair.key.slice(canariesPrefix.length, -verdictsSuffix.length);
        const parsed = parseVerdicts(pair.bytes);
        if ("problem" in parsed) unreadable.push(slot);
        else verdicts.push(...parsed.map((each) => ({ ...each, slot, label: labelOfSlot(slot) })));
        passes.push(...parsePasses(pair.bytes).map((each) => ({ ...each, slot })));
        recordCount++;
      } else pointers.push(storedPointerOf(pair));
      if (Math.max(pointers.length, recordCount) > pointersMax)
        return { ...slots, hasHiddenSlots: true };
    }
  } catch (error) {
    if (!isPermissionDenied(error)) throw error;
    return { ...slots, hasHiddenSlots: permissions?.kind !== "limited" };
  }
  return { ...slots, hasHiddenSlots: false };
}

/** Adds the failures that machines have stored, unless a later canary has completed its hold. */
export function withFailures(
  { verdicts, passes }: Slots,
  failures: readonly StoredCanaryFailure[],
): readonly SlotVerdict[] {
  let all = verdicts;
  for (const { slot, digest, name, cause, modRevision } of failures) {
    const isSame = (each: { slot: string; digest: string }): boolean =>
      each.slot === slot && each.digest === digest;
    if (passes.some((pass) => isSame(pass) && pass.revision >= modRevision)) continue;
    if (all.some((each) => isSame(each) && each.outcome === "failed")) continue;
    const failure = { slot, digest, label: labelOfSlot(slot), time: undefined };
    const text = `${name}: ${escapeText(cause.slice(0, 50))}`;
    all = [...all.filter((each) => !isSame(each)), { ...failure, outcome: "failed", cause: text }];
  }
  return all;
}

/**
 * Returns the canary that a pointer stands for. It is a `leftover` if its request was decided or withdrawn,
 * and `unknown` if the pointer cannot be understood, or the user may not see its request.
 */
export async function canaryOf(
  etcd: Etcd,
  stored: StoredPointer,
  { permissions, signal, cluster }: ReadOptions & { readonly cluster: string },
): Promise<Canary | "leftover" | "unknown"> {
  const { pointer } = stored;
  if ("problem" in pointer || mayHideKeys({ prefix: targetOf(pointer.id) }, permissions))
    return "unknown";
  try {
    const facts = await readRequest(etcd, pointer.id, { signal });
    return facts
      ? { ...stored, pointer, status: canaryStatusOf(pointer, { ...facts, cluster }) }
      : "leftover";
  } catch (error) {
    if (!isPermissionDenied(error)) throw error;
    return "unknown";
  }
}
