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
  /** How many processes a failed canary had. With fewer, the one that has failed may be missing. */
  processes: v.optional(v.number()),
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

export type NewVerdict =
  | StoredVerdict
  | (Pass & { readonly outcome: "passed"; readonly processes: number });

/** Returns the slot's next verdicts, newest first, or undefined if they stay. Only a pass with as many processes ends a failure. */
export function withVerdict(
  stored: readonly StoredVerdict[],
  verdict: NewVerdict,
): StoredVerdict[] | undefined {
  const earlier = stored.find(({ digest }) => digest === verdict.digest);
  const others = stored.filter((each) => each !== earlier);
  if (earlier?.outcome === "failed" && (verdict.processes ?? 0) < (earlier.processes ?? 0))
    return undefined;
  if (verdict.outcome === "passed") return earlier && others;
  if (verdict.outcome === "unconfirmed" && earlier?.outcome === "failed") return undefined;
  const all = [{ ...verdict, cause: verdict.cause.slice(0, causeLengthMax) }, ...others];
  if (all.length <= verdictsMax) return all;
  const dropped = others.findLast((each) => each.outcome !== "failed") ?? others.at(-1);
  return all.filter((each) => each !== dropped);
}

/** Returns undefined if the record stays as it is. */
function nextRecord(bytes: Uint8Array | undefined, verdict: NewVerdict): Uint8Array | undefined {
  const parsed = bytes && parseVerdicts(bytes);
  const stored = Array.isArray(parsed) ? parsed : [];
  const verdicts = withVerdict(stored, verdict);
  let passes = parsePasses(bytes);
  if (verdict.outcome === "passed") {
    const { outcome: _, processes: __, ...pass } = verdict;
    passes = [pass, ...passes.filter(({ digest }) => digest !== pass.digest)].slice(0, verdictsMax);
  } else if (verdicts === undefined) return undefined;
  return encodeUtf8(JSON.stringify({ version: 1, verdicts: verdicts ?? stored, passes }));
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
