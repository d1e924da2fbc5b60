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
  canaryFailuresIn,
  parseCanaryFailure,
  reportsPrefix,
} from "../../../settings/index.ts";
import { parsePasses, parseVerdicts, verdictsKeyOf } from "../../canaries/index.ts";
import type { Centre } from "../centre.ts";
import { pairAfter, pairBefore } from "../history/shown-event.ts";
import type { Facts, Happening } from "./event.ts";
import { environmentOfFolder, isFailureKey } from "./rollouts.ts";

type Action = Extract<Happening, { kind: "canary" }>["action"];

/** If the key cannot be read, a failure is rather reported twice. */
const pairAt = ({ etcd, signal }: Centre, key: string | Uint8Array, revision: number) =>
  etcd.get(key, { revision, signal }).catch((error: unknown) => {
    if (isCompacted(error) || isPermissionDenied(error)) return undefined;
    throw error;
  });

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
  const [folder] = /^\+[^/]+\/[^/]+\//.exec(event.key.slice(canariesPrefix.length)) ?? [];
  if (folder === undefined) return "failed";
  const key = canaryFailuresIn(reportsPrefix + folder) + newest.digest;
  const stored = await pairAt(centre, key, event.modRevision);
  return (stored?.modRevision ?? 0) > (before?.modRevision ?? 0) ? undefined : "failed";
}

/** The failures that the machines of an environment have stored in this revision. */
export async function machineFailureFacts(
  centre: Centre,
  events: readonly WatchEvent[],
): Promise<Facts[]> {
  const facts: Facts[] = [];
  for (const event of events.filter(({ key }) => isFailureKey(key))) {
    const { key, keyBytes, modRevision: revision } = event;
    const [before, failure] = [pairBefore(event), pairAfter(event)].map(
      (pair) => pair && parseCanaryFailure(pair),
    );
    const environment = environmentOfFolder(key);
    if (!environment || !failure || failure.canary === before?.canary) continue;
    const verdicts = await pairAt(centre, verdictsKeyOf(failure.slot), revision);
    if (before === undefined && hasFailure(verdicts, failure.digest)) continue;
    const place = { key: keyBytes, revision, keys: [], scopes: [environment] };
    facts.push({ ...place, kind: "canary", action: "failed", machine: failure.name });
  }
  return facts;
}
