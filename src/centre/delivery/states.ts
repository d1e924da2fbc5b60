// The state of one process, for each kind of question. It does no I/O.
import type { FoundCanary } from "../../client/settings/index.ts";
import {
  applicationsPrefix,
  type Attempt,
  type CanaryPointer,
  type CanaryStatus,
  definitionKeyOf,
  hasTakenCanary,
  holdsCanary,
  isHiddenByPatch,
  isPicked,
  type Process,
  type Reach,
  reachOfPatch,
  readsPatch,
  staleCodes,
  type Status,
} from "../../settings/index.ts";
import { escapeText } from "../values/index.ts";
import {
  differenceOf,
  findHashed,
  type HashedKey,
  type KnownEnvironment,
  mixtureOf,
  type PrefixKeys,
  slotOfProcess,
} from "./members.ts";
import type { State } from "./words.ts";

/** What was read besides the statuses. A prefix is missing if it could not be read. */
export interface Facts {
  readonly cluster: string;
  readonly prefixes: ReadonlyMap<string, PrefixKeys>;
  readonly canaries: ReadonlyMap<string, FoundCanary>;
  /** The stored attempts, by their modification revisions. */
  readonly attempts: ReadonlyMap<number, Attempt | undefined>;
}

/** A process, with the environments whose definitions it must match. */
export interface Member extends Process {
  readonly environments: readonly KnownEnvironment[];
}

export interface Finding {
  readonly state: State;
  readonly detail?: string | undefined;
  readonly keys?: readonly Uint8Array[];
}

export type Changes = Parameters<typeof reachOfPatch>[2];

/** The names of the applications whose definitions are among the changed keys. */
export const redefinedBy = (changes: Changes): ReadonlySet<string> =>
  new Set(
    changes.flatMap(({ key }) => {
      const text = Buffer.from(key).toString();
      const name = text.slice(applicationsPrefix.length, text.lastIndexOf("/"));
      return text === definitionKeyOf(name) ? name : [];
    }),
  );

export function failureOf({ stale, reloadFailed }: Status): State | undefined {
  if (stale !== null) return staleCodes.find((code) => code === stale) ?? "stale";
  return reloadFailed ? "reload-failed" : undefined;
}

export const isPickedBy = (
  pointer: Parameters<typeof isPicked>[0],
  { environment, status }: Process,
): boolean => isPicked(pointer, { environment, name: status.name, group: status.canary?.group });

function hashedKeysOf({ status, environments }: Member, facts: Facts): (HashedKey | undefined)[] {
  const prefixes = environments
    .flatMap((each) => each.prefixes)
    .filter((each) => facts.prefixes.has(each));
  return status.keyHashes.map((hash) =>
    prefixes.map((prefix) => findHashed(hash, prefix, facts.prefixes.get(prefix)!)).find(Boolean),
  );
}

/** A machine that reads single keys differs if a later prefix has a key of the same name. */
function rawDifferenceOf(member: Member, facts: Facts): string | undefined {
  const used = hashedKeysOf(member, facts).findLast(Boolean);
  if (used === undefined || member.environment !== undefined) return undefined;
  const hasName = (prefix: string): boolean => {
    const key = Buffer.from(prefix + used.name);
    return facts.prefixes.get(prefix)?.keys.some((each) => key.equals(each.key)) === true;
  };
  const isOverridden = member.environments.some(({ prefixes }) =>
    prefixes.slice(prefixes.indexOf(used.prefix) + 1).some(hasName),
  );
  return isOverridden ? "A later prefix of the definition overrides its key." : undefined;
}

/**
 * Finds what keeps a process from having anything: another definition, or the revisions of another cluster.
 * After a restore that keeps the cluster's ID, a restored status counts until its process reports again or goes silent.
 */
export function obstacleOf(member: Member, facts: Facts): Finding | undefined {
  const { status, environment, environments } = member;
  const detail =
    status.keyHashes.length > 0
      ? rawDifferenceOf(member, facts)
      : environments.map((each) => differenceOf(status, each)).find(Boolean);
  if (detail !== undefined && environment === undefined) return { state: "other-prefixes", detail };
  const mixture = environments.map((each) => mixtureOf(status, each)).find(Boolean);
  if (detail === undefined && mixture !== undefined)
    return { state: "other-prefixes", detail: mixture };
  if (detail === undefined && status.cluster === facts.cluster) return undefined;
  return { state: failureOf(status) ?? "waiting" };
}

/** Compares a read of the process, by default the one that it has delivered, with the keys of its sources now. */
function lagOf(
  member: Member,
  facts: Facts,
  { revision, keyCounts }: Pick<Status, "revision" | "keyCounts"> = member.status,
): "none" | "behind" | "unknown" {
  const { status, environment, environments } = member;
  const hasOldDefinition = environments.some((each) => each.definitionRevision > revision);
  if (revision === 0 || (environment !== undefined && hasOldDefinition)) return "behind";
  // Only a machine of the environment is known to look for its key in each prefix, in their order.
  const sources = environment === undefined ? [] : (environments[0]?.prefixes ?? []);
  const absentAt = (at: number) =>
    sources.length === status.keyHashes.length && facts.prefixes.has(sources[at]!)
      ? { count: 0, modRevision: 0 }
      : undefined;
  const versions = [
    ...status.prefixes.map((prefix) => {
      const listing = facts.prefixes.get(prefix);
      return listing && { count: listing.keys.length, modRevision: listing.modRevisionMax };
    }),
    ...hashedKeysOf(member, facts).map((key, at) => (key ? { ...key, count: 1 } : absentAt(at))),
  ];
  // A deletion leaves no revision behind, so only the number of keys shows it.
  if (
    versions.some(
      (each, at) => each && (each.count !== keyCounts[at] || each.modRevision > revision),
    )
  )
    return "behind";
  return versions.includes(undefined) ? "unknown" : "none";
}

/**
 * Says why a process does not have its newest settings. A failure ends a wait at once, so it counts only if it is
 * about the keys as they are now, or at least those of `revision`, and if its attempt has not been deleted since.
 */
function rolloutStateOf(member: Member, facts: Facts, revision = 0): Finding | undefined {
  const { rollout } = member.status;
  if (rollout === undefined || rollout.step === "healthy") return undefined;
  const { step, attempt = 0 } = rollout;
  if (step === "trying" || step === "starting" || step === "queued") return { state: step };
  const lag = lagOf(member, facts, rollout);
  const isOutdated = lag === "behind" || (lag === "unknown" && rollout.revision < revision);
  const isRetried = attempt > 0 && !facts.attempts.has(attempt);
  if (isOutdated || isRetried) return { state: "waiting" };
  const isInterrupted = step === "held" && facts.attempts.get(attempt)?.failed === false;
  return { state: isInterrupted ? "interrupted" : step };
}

/** Names what the user may not read. */
function unreadOf({ status, environments }: Member, facts: Facts): string {
  const unread = status.prefixes.filter((prefix) => !facts.prefixes.has(prefix));
  const areSecrets = unread.every((prefix) =>
    environments.some(({ secrets }) => secrets === prefix),
  );
  return areSecrets ? "its secrets" : `the keys in ${unread.map(escapeText).join(", ")}`;
}

const delivered = ({ status }: Member): Finding => ({
  state: "delivered",
  detail: status.rollout?.step === "healthy" ? "Its program is healthy." : undefined,
});

/** Returns the canary that the process holds if it still runs, and "hidden" if the user cannot tell. */
function heldCanaryOf(process: Process, facts: Facts) {
  const report = process.status.canary!;
  const found = facts.canaries.get(slotOfProcess(process) ?? "");
  if (found === undefined || found.kind === "denied")
    return hasTakenCanary(report) && report.revision === report.holds ? "hidden" : "ended";
  const isHeld = found.kind === "active" && found.pointer.revision === report.holds;
  return isHeld && isPickedBy(found.pointer, process) ? found : "ended";
}

export const isLingering = (process: Process, facts: Facts): boolean =>
  holdsCanary(process) && heldCanaryOf(process, facts) === "ended";

const holderOf = (process: Process, facts: Facts): Finding => ({
  state: isLingering(process, facts) ? "lingering" : "canary",
});

/** A developer may not read the secrets, and no made role may read the prefix of a host. */
const canCompareSettings = ({ status, environment, environments }: Member, facts: Facts): boolean =>
  (status.keyHashes.length === 0 ||
    (environment !== undefined && status.keyHashes.length === environments[0]?.prefixes.length)) &&
  environments.length > 0 &&
  environments.every(({ prefixes, secrets }) =>
    prefixes.every((prefix) => prefix === secrets || facts.prefixes.has(prefix)),
  );

/** `revision` is that of the change that led to the current settings, if it is known. */
export function currentStateOf(member: Member, facts: Facts, revision?: number): Finding {
  const failure = failureOf(member.status);
  if (failure !== undefined) return { state: failure };
  const rollout = rolloutStateOf(member, facts, revision);
  if (rollout !== undefined) return rollout;
  const lag = lagOf(member, facts);
  if (lag === "behind") return { state: "waiting" };
  if (holdsCanary(member)) return holderOf(member, facts);
  if (lag === "none") return delivered(member);
  if (!canCompareSettings(member, facts)) return { state: "unknown" };
  return {
    state: "uncompared",
    detail: `As you may not read them, ${unreadOf(member, facts)} were not compared.`,
  };
}

/** Says whether the changed keys arrive. Only the sources after the first changed one can override them. */
export function reachOf(
  { status, environment }: Member,
  facts: Facts,
  changes: Changes,
): Reach | undefined {
  // Nothing overrides a definition.
  if (environment && !readsPatch(status, changes) && redefinedBy(changes).has(environment.app))
    return { state: "delivered", keys: [] };
  const { prefixes, keyHashes, keyCounts, revision } = status;
  const isChanged = (sources: Partial<Status>): boolean =>
    readsPatch({ prefixes: [], keyHashes: [], ...sources }, changes);
  if (keyHashes.length > 0) {
    const last = keyHashes.findLastIndex((hash) => isChanged({ keyHashes: [hash] }));
    const isOverridden = keyCounts.slice(last + 1).some((count) => count > 0);
    return { state: isOverridden ? "overridden" : "delivered", keys: [] };
  }
  const first = prefixes.findIndex((prefix) => isChanged({ prefixes: [prefix] }));
  const layers: Changes[] = [];
  for (const [at, prefix] of prefixes.entries()) {
    const listing = facts.prefixes.get(prefix);
    const matters = at > first && keyCounts[at] !== 0;
    if (matters && listing === undefined) return { state: "unchecked", keys: [] };
    // The keys that it has read are no longer known.
    if (
      matters &&
      (listing!.keys.length !== keyCounts[at] || listing!.createRevisionMax > revision)
    )
      return undefined;
    layers.push(matters ? listing!.keys : []);
  }
  return reachOfPatch(status, layers, changes);
}

export interface DeliveredChange {
  readonly revision: number;
  /** Without them, the process is judged only by its revision. */
  readonly changes?: Changes | undefined;
}

/** `reach` is `reachOf`, which processes with the same sources can share. */
export function changeStateOf(
  member: Member,
  facts: Facts,
  { revision, changes }: DeliveredChange,
  reach: (changes: Changes) => Reach | undefined,
): Finding {
  const { status } = member;
  const failure = failureOf(status);
  const rollout = rolloutStateOf(member, facts, revision);
  const lagging: Finding =
    failure === undefined ? (rollout ?? { state: "waiting" }) : { state: failure };
  // A program that may be down, or has other settings on trial, is not known to have any earlier change.
  const isInDoubt = ["trying", "starting", "unhealthy", "still-down"].includes(
    status.rollout?.step ?? "",
  );
  if (isInDoubt) return lagging;
  if (status.revision < revision) {
    // A revision does not advance with changes of other keys.
    const lag = failure === undefined && rollout === undefined ? lagOf(member, facts) : "behind";
    const isRead = changes !== undefined && readsPatch(status, changes);
    if (lag === "behind" || isRead) return lagging;
    if (lag === "unknown") return { state: "unknown" };
  }
  if (holdsCanary(member)) {
    const held = heldCanaryOf(member, facts);
    const keys = changes?.map(({ key }) => key);
    if (typeof held === "string" || keys === undefined || isHiddenByPatch(status, keys, held.patch))
      return holderOf(member, facts);
  }
  const found = changes === undefined ? { state: "delivered" as const } : reach(changes);
  if (found === undefined) return lagging;
  if (failure !== undefined) return { ...found, detail: "It cannot deliver the current settings." };
  if (found.state === "delivered") return delivered(member);
  if (found.state !== "unchecked") return found;
  const detail =
    status.allowHashes === null
      ? "Its --allow is too long to be checked."
      : `You may not read ${unreadOf(member, facts)}, which could override it.`;
  return { ...found, detail };
}

const repairable: ReadonlySet<State> = new Set(["no-keys", "invalid-settings", "check-failed"]);

export function canaryStateOf(
  member: Member,
  facts: Facts,
  { pointer, status: run }: { readonly pointer: CanaryPointer; readonly status: CanaryStatus },
): Finding {
  const { revision, state, holds } = member.status.canary!;
  const failure = failureOf(member.status);
  if (run.kind !== "active") return { state: holds > 0 ? "lingering" : "reverted" };
  if (member.status.reloadFailed) return { state: "reload-failed" };
  if (revision === pointer.revision && (state === "went-back" || state === "held"))
    return { state };
  if (failure !== undefined && holds === pointer.revision) return { state: "kept" };
  // The canary may repair the stored keys, so their fault counts only once the machine has judged it.
  const isJudged =
    revision === pointer.revision && !["none", "suspended", "pending"].includes(state);
  if (failure !== undefined && (isJudged || !repairable.has(failure))) return { state: failure };
  // A machine that cannot read the pointer does not know the request's revision.
  if ((state === "denied" || state === "invalid") && [0, pointer.revision].includes(revision))
    return { state };
  if (revision !== pointer.revision || state === "none") return { state: "waiting" };
  if (state === "suspended")
    return { state: "waiting", detail: "It must first be healthy with the stored settings." };
  if (state === "pending") return rolloutStateOf(member, facts) ?? { state: "waiting" };
  if (state === "delivered") return delivered(member);
  if (state === "skipped" || state === "overridden")
    return { state, keys: reachOf(member, facts, run.patch)?.keys ?? [] };
  return { state: staleCodes.find((code) => code === state) ?? "stale" };
}
