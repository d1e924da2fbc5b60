// How the canaries of a slot have ended. Each slot has one key with them, next to its pointer.
// docs/reference/requests.md describes the format.
import * as v from "valibot";
import { encodeUtf8 } from "../../base/index.ts";
import { type Etcd, EtcdError, isPermissionDenied } from "../../client/index.ts";
import { errors } from "../../core/errors/index.ts";
import { canaryKeyOf, type Invalid, parseRecord } from "../../settings/index.ts";
import { RefusedWrite, tryCommit } from "../writes/index.ts";

/** No name of a group contains "~". */
export const verdictsSuffix = "~verdicts";

export const verdictsKeyOf = (slot: string): Uint8Array => canaryKeyOf(slot + verdictsSuffix);

/** For each slot. The oldest are dropped, and failures last. */
const verdictsMax = 100;
const causeLengthMax = 400;
const attemptsMax = 3;

const verdictShape = v.object({
  /** The result of `digestOfChanges`. */
  digest: v.string(),
  outcome: v.picklist(["failed", "unconfirmed"]),
  /** It was not started, because no machine could take it. To 0.11.0, it is only unconfirmed. */
  isSkipped: v.optional(v.boolean()),
  /** How many processes a failed canary had at its start. With fewer, the one that has failed may be missing. */
  processes: v.optional(v.number()),
  /** The hold during which it has failed. A shorter one may end before the failure. */
  holdMs: v.optional(v.number()),
  time: v.pipe(v.string(), v.maxLength(causeLengthMax)),
  cause: v.pipe(v.string(), v.maxLength(causeLengthMax)),
});
export type StoredVerdict = v.InferOutput<typeof verdictShape>;

const recordShape = v.pipe(
  v.object({ version: v.literal(1), verdicts: v.pipe(v.array(verdictShape), v.maxLength(1000)) }),
  v.transform(({ verdicts }) => verdicts),
);

export const parseVerdicts = (bytes: Uint8Array): StoredVerdict[] | Invalid =>
  parseRecord(bytes, recordShape);

const passShape = v.object({
  digest: v.string(),
  /** The modification revisions of the request and of the pointer. */
  request: v.number(),
  startedAt: v.number(),
  /** The failures that machines have stored up to this revision no longer count. */
  revision: v.number(),
});
export type Pass = v.InferOutput<typeof passShape>;

const passesShape = v.pipe(
  v.object({ passes: v.pipe(v.array(passShape), v.maxLength(1000)) }),
  v.transform(({ passes }) => passes),
);

/** The canaries that have completed their hold, newest first. A record of 0.11.0 has none. */
export function parsePasses(bytes: Uint8Array | undefined): Pass[] {
  const parsed = bytes && parseRecord(bytes, passesShape);
  return Array.isArray(parsed) ? parsed : [];
}

/** How thoroughly a canary was tried. */
export type Trial = Pick<StoredVerdict, "processes" | "holdMs">;

export type NewVerdict = StoredVerdict | (Pass & Trial & { readonly outcome: "passed" });

const covers = ({ processes = 0, holdMs = 0 }: Trial, other: Trial): boolean =>
  processes >= (other.processes ?? 0) && holdMs >= (other.holdMs ?? 0);

const largerOf = (a: number | undefined, b: number | undefined): number | undefined =>
  (a ?? 0) > (b ?? 0) ? a : b;

/** Returns the slot's next verdicts, newest first, or undefined if they stay. A pass ends a failure only if it was tried as thoroughly. */
export function withVerdict(
  stored: readonly StoredVerdict[],
  verdict: NewVerdict,
): StoredVerdict[] | undefined {
  const earlier = stored.find(({ digest }) => digest === verdict.digest);
  const others = stored.filter((each) => each !== earlier);
  if (verdict.outcome === "passed") return earlier && covers(verdict, earlier) ? others : undefined;
  if (verdict.outcome === "unconfirmed" && earlier?.outcome === "failed") return undefined;
  const latest = {
    ...verdict,
    cause: verdict.cause.slice(0, causeLengthMax),
    processes: largerOf(verdict.processes, earlier?.processes),
    holdMs: largerOf(verdict.holdMs, earlier?.holdMs),
  };
  const all = [latest, ...others];
  if (all.length <= verdictsMax) return all;
  const dropped = others.findLast((each) => each.outcome !== "failed") ?? others.at(-1);
  return all.filter((each) => each !== dropped);
}

function verdictsIn(bytes: Uint8Array | undefined): StoredVerdict[] {
  const parsed = bytes && parseVerdicts(bytes);
  return Array.isArray(parsed) ? parsed : [];
}

/** Returns undefined if the record stays as it is. */
function nextRecord(bytes: Uint8Array | undefined, verdict: NewVerdict): Uint8Array | undefined {
  const stored = verdictsIn(bytes);
  const verdicts = withVerdict(stored, verdict);
  let passes = parsePasses(bytes);
  if (verdict.outcome === "passed") {
    const pass = v.parse(passShape, verdict);
    passes = [pass, ...passes.filter(({ digest }) => digest !== pass.digest)].slice(0, verdictsMax);
  } else if (verdicts === undefined) return undefined;
  return encodeUtf8(JSON.stringify({ version: 1, verdicts: verdicts ?? stored, passes }));
}

export async function readFailure(
  etcd: Etcd,
  slot: string,
  digest: string,
): Promise<StoredVerdict | undefined> {
  const stored = verdictsIn((await etcd.get(verdictsKeyOf(slot)))?.bytes);
  return stored.find((each) => each.digest === digest && each.outcome === "failed");
}

/** A record that cannot be read is replaced. A full cluster refuses this write, but still deletes a pointer. */
export async function writeVerdict(
  etcd: Etcd,
  slot: string,
  verdict: NewVerdict,
): Promise<"written" | "denied" | "no-space"> {
  const key = verdictsKeyOf(slot);
  try {
    for (let attempt = 0; attempt < attemptsMax; attempt++) {
      const pair = await etcd.get(key);
      const value = nextRecord(pair?.bytes, verdict);
      if (value === undefined) return "written";
      const writes = [{ key, replaces: pair?.modRevision ?? 0, value }];
      if ("revision" in (await tryCommit(etcd, { writes }))) return "written";
    }
  } catch (error) {
    if (isPermissionDenied(error)) return "denied";
    if (error instanceof EtcdError && error.message === errors.noSpace().message) return "no-space";
    throw error;
  }
  throw new RefusedWrite("somebody else keeps changing the verdicts of this canary. Try again");
}
