// The events for the end of a canary. A failure is stored by its machines and by whoever ends the canary, and only
// the first of them is reported.
import {
  isCompacted,
  isPermissionDenied,
  type Pair,
  type WatchEvent,
} from "../../../client/index.ts";
import {
  canariesPrefix,
  canaryKeyOf,
  parseCanaryFailure,
  parsePointer,
  type StoredCanaryFailure,
} from "../../../settings/index.ts";
import type { Application } from "../../applications/index.ts";
import {
  parsePasses,
  parseVerdicts,
  readCanaryFailures,
  verdictsKeyOf,
  verdictsSuffix,
} from "../../canaries/index.ts";
import type { Centre } from "../centre.ts";
import { pairAfter, pairBefore } from "../history/shown-event.ts";
import { scopesOf } from "./definitions.ts";
import type { Facts, Happening } from "./event.ts";
import { environmentOfFolder, isFailureKey } from "./rollouts.ts";

type Action = Extract<Happening, { kind: "canary" }>["action"];

/** If the key cannot be read, a failure is rather reported twice. */
const pairAt = ({ etcd, signal }: Centre, key: string | Uint8Array, revision: number) =>
  etcd.get(key, { revision, signal }).catch((error: unknown) => {
    if (isCompacted(error) || isPermissionDenied(error)) return undefined;
    throw error;
  });

async function failuresAt(
  { etcd, identify, signal }: Centre,
  { slot, digest }: Pick<StoredCanaryFailure, "slot" | "digest">,
  revision: number,
): Promise<StoredCanaryFailure[]> {
  const { permissions } = await identify();
  const all = await readCanaryFailures(etcd, { digests: [digest], revision, permissions, signal });
  return all.filter((each) => each.slot === slot);
}

const verdictsIn = (pair: Pair | undefined) => (pair ? parseVerdicts(pair.bytes) : []);

function hasFailure(pair: Pair | undefined, digest: string): boolean {
  const verdicts = verdictsIn(pair);
  if ("problem" in verdicts) return false;
  return verdicts.some((each) => each.digest === digest && each.outcome === "failed");
}

/** A slot's verdicts and passes are newest first. Returns undefined for a failure that a machine has just stored. */
export async function actionOfVerdicts(
  centre: Centre,
  event: WatchEvent,
): Promise<Action | undefined> {
  const before = pairBefore(event);
  const after = pairAfter(event);
  const verdicts = verdictsIn(after);
  if ("problem" in verdicts) return "damaged";
  const [pass] = parsePasses(after?.bytes);
  if (pass !== undefined && pass.startedAt !== parsePasses(before?.bytes)[0]?.startedAt)
    return hasFailure(before, pass.digest) ? "cleared" : "passed";
  const earlier = verdictsIn(before);
  const [newest] = verdicts;
  if (newest === undefined || (!("problem" in earlier) && verdicts.length < earlier.length))
    return "cleared";
  if (newest.outcome !== "failed") return newest.isSkipped === true ? "skipped" : newest.outcome;
  const slot = event.key.slice(canariesPrefix.length, -verdictsSuffix.length);
  const stored = await failuresAt(centre, { slot, digest: newest.digest }, event.modRevision);
  const isReported = stored.some(({ modRevision }) => modRevision > (before?.modRevision ?? 0));
  return isReported ? undefined : "failed";
}

/** A group of machines with plain prefixes has no environment, so its canary's request says what it is about. */
async function scopesOfFailure(
  centre: Centre,
  { key, modRevision }: WatchEvent,
  { slot, applications }: { readonly slot: string; readonly applications: readonly Application[] },
): Promise<Facts["scopes"]> {
  const environment = environmentOfFolder(key);
  if (environment !== undefined) return [environment];
  const pair = await pairAt(centre, canaryKeyOf(slot), modRevision);
  const pointer = pair && parsePointer(Uint8Array.from(pair.bytes));
  return pointer === undefined || "problem" in pointer ? [] : scopesOf(applications, pointer.id);
}

/** The first failure of each canary that machines have stored in this revision. */
export async function machineFailureFacts(
  centre: Centre,
  events: readonly WatchEvent[],
  applications: readonly Application[],
): Promise<Facts[]> {
  const facts: Facts[] = [];
  for (const event of events.filter(({ key }) => isFailureKey(key))) {
    const { keyBytes: key, modRevision: revision } = event;
    const pair = pairAfter(event);
    const failure = pair && parseCanaryFailure(pair);
    if (failure === undefined) continue;
    const { slot, digest, canary, name: machine } = failure;
    const earlier = await failuresAt(centre, failure, revision - 1);
    if (earlier.some((each) => each.canary === canary)) continue;
    const verdicts = await pairAt(centre, verdictsKeyOf(slot), revision);
    if (earlier.length === 0 && hasFailure(verdicts, digest)) continue;
    const scopes = await scopesOfFailure(centre, event, { slot, applications });
    facts.push({ kind: "canary", action: "failed", key, revision, keys: [], scopes, machine });
  }
  return facts;
}
