// Decides which attempts hold a change back, and which can be deleted. It does no I/O.
import type { SettingsRead } from "../../client/settings/index.ts";
import { type Attempt, hashOfKey, type KeyChanges, nameOfCanary } from "../../settings/index.ts";

/** Settings that a machine should have. */
export interface Target extends Pick<Attempt, "revision" | "sources" | "canary"> {
  readonly content: Uint8Array;
  readonly keyCounts: readonly number[];
  /** What its canary changes. */
  readonly patch?: KeyChanges;
}

export interface StoredAttempt extends Attempt {
  readonly key: string;
  readonly modRevision: number;
  /** True while its machine has the turn. */
  readonly isLive: boolean;
}

const shortHash = (text: Uint8Array | string): string => hashOfKey(text).slice(0, 16);

/** A version consists of revisions and a count, so it reveals nothing about a value. */
export function sourcesOfRead({ layout, version, modRevisions }: SettingsRead): Target["sources"] {
  const versions = layout.sources.map(({ key }, at) => [
    shortHash(key),
    [modRevisions.sources[at], version.keyCounts[at]].join("."),
  ]);
  return {
    definition: String(modRevisions.definition),
    ...(Object.fromEntries(versions) as Target["sources"]),
  };
}

export function targetOfRead(
  read: SettingsRead,
  { content, origin }: { readonly content: Uint8Array; readonly origin: "stored" | "canary" },
): Target {
  const { revision, version, canary } = read;
  const stored = { content, revision, keyCounts: version.keyCounts, sources: sourcesOfRead(read) };
  if (origin === "stored" || canary?.kind !== "active") return stored;
  return { ...stored, canary: nameOfCanary(canary.pointer), patch: canary.patch };
}

type AttemptTarget = Pick<Attempt, "sources" | "canary">;

export const isSameTarget = (a: AttemptTarget, b: AttemptTarget | undefined): boolean =>
  a.canary === b?.canary && JSON.stringify(a.sources) === JSON.stringify(b?.sources);

/** Machines may add their own prefixes, so two of them can compare only the sources that both read. */
const sharedSources = (a: AttemptTarget, b: AttemptTarget): string[] =>
  Object.keys(a.sources).filter((source) => Object.hasOwn(b.sources, source));

export const differs = (a: AttemptTarget, b: AttemptTarget): boolean =>
  sharedSources(a, b).some((source) => a.sources[source] !== b.sources[source]);

export const changedSources = (target: AttemptTarget, proven: AttemptTarget): string[] =>
  Object.keys(target.sources).filter((source) => target.sources[source] !== proven.sources[source]);

interface Machine {
  readonly place: string;
  /** The last stored settings with which its program was healthy, if it knows them. */
  readonly proven: AttemptTarget | undefined;
}

/** A failed canary stays failed until a new one starts, whatever happens to the stored keys. */
function isAbout(attempt: Attempt, target: Target, { place, proven }: Machine): boolean {
  if (attempt.canary !== undefined || target.canary !== undefined)
    return attempt.canary === target.canary;
  if (attempt.place === place) return isSameTarget(attempt, target);
  // A machine that was down, or has new keys that this one does not read, may have failed for its own reasons.
  const hasOwnChange = attempt.changed.some((source) => !Object.hasOwn(target.sources, source));
  if (attempt.failed && (attempt.wasDown || hasOwnChange)) return false;
  // The same is true if this machine already runs all that they share.
  const isNew = (source: string): boolean => proven?.sources[source] !== target.sources[source];
  return !differs(attempt, target) && sharedSources(attempt, target).some(isNew);
}

/**
 * Returns an attempt at this target that has failed, or whose machine has vanished. A machine finishes its own
 * interrupted attempt. It then ignores the vanished ones, or two interrupted machines would wait for each other.
 */
export function holdAmong(
  attempts: readonly StoredAttempt[],
  target: Target,
  machine: Machine,
): StoredAttempt | undefined {
  const same = attempts.filter((attempt) => isAbout(attempt, target, machine));
  const own = same.find(({ place }) => place === machine.place);
  if (own?.failed === true) return own;
  return same.find(({ failed, isLive }) => failed || (!isLive && own === undefined));
}

/** True while another machine, whose program was healthy, finds out whether this target is good. */
export const isOnTrial = (
  attempts: readonly StoredAttempt[],
  target: Target,
  machine: Machine,
): boolean =>
  attempts.some(
    (each) =>
      each.isLive &&
      !each.wasDown &&
      each.place !== machine.place &&
      isAbout(each, target, machine),
  );

/** The attempts that say nothing any more, once the machine at `place` is healthy with this target. */
export function obsoleteAmong(
  attempts: readonly StoredAttempt[],
  target: Target,
  place: string,
): StoredAttempt[] {
  return attempts.filter((attempt) => {
    if (attempt.revision > target.revision) return false;
    if (attempt.place === place && (!attempt.failed || isSameTarget(attempt, target))) return true;
    return !attempt.isLive && differs(attempt, target);
  });
}

/**
 * The interrupted attempts that a machine disproves, because it has the same program or file, has received the same
 * change, and has stayed healthy with it. An attempt without a role is known by its name.
 */
export const disprovedAmong = (
  attempts: readonly StoredAttempt[],
  target: Target,
  { role, name }: Pick<Attempt, "role" | "name">,
): StoredAttempt[] =>
  attempts.filter(
    (attempt) =>
      !attempt.failed &&
      !attempt.isLive &&
      (attempt.role === undefined ? attempt.name === name : attempt.role === role) &&
      attempt.canary === undefined &&
      !differs(attempt, target),
  );
