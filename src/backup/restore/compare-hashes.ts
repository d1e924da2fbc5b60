// Compares the HashKV of a restored database with the cluster's hashes, either recorded or live.
import { errorText, runToEnd } from "../../base/index.ts";
import type { KeyValueHash, Store } from "../../core/mvcc/index.ts";

export interface Comparison extends KeyValueHash {
  /** True if the hash came from the running cluster, and false if it was recorded in the backup. */
  readonly isLive: boolean;
}

/** A voting member of the running cluster. */
export interface LiveMember {
  readonly name: string;
  /** @throws an error that explains why the member gives no hash. */
  hash(revision: number): Promise<KeyValueHash>;
}

export interface MemberHash {
  readonly name: string;
  /** The hash, or the reason why there is none. */
  readonly hash: KeyValueHash | string;
}

export interface Compared {
  /** The hashes that were compared; all of them matched. Members with equal hashes count once. */
  readonly matches: readonly Comparison[];
  /** The running members that match. */
  readonly members: readonly string[];
  readonly uncomparedMembers: readonly { readonly name: string; readonly reason: string }[];
}

export const askHashes = (
  members: readonly LiveMember[],
  revision: number,
): Promise<MemberHash[]> =>
  Promise.all(
    members.map(async (member) => ({
      name: member.name,
      hash: await member.hash(revision).catch((error: unknown) => errorText(error)),
    })),
  );

/** Identifies what a hash covers. Two hashes are comparable only if this is the same. */
const pointOf = ({ revision, compactRevision }: KeyValueHash): string =>
  `${revision} ${compactRevision}`;

/** @throws if a hash differs, or if members were asked and none could be compared. */
export function compareHashes(
  store: Store,
  recorded: readonly KeyValueHash[],
  asked: readonly MemberHash[],
): Compared {
  const live = asked.flatMap(({ name, hash }) => (typeof hash === "string" ? [] : { name, hash }));
  const restored = hashesOf(store, [...recorded, ...live.map(({ hash }) => hash)]);
  const own = (hash: KeyValueHash): number | undefined => restored.get(pointOf(hash));
  const difference = (hash: KeyValueHash, where: string): string =>
    `HashKV at revision ${hash.revision} is ${own(hash)} in the backup, but ${hash.hash} in ${where}`;
  const known = recorded.filter((hash) => own(hash) !== undefined);
  const wrong = known.find((hash) => own(hash) !== hash.hash);
  if (wrong !== undefined) throw new Error(difference(wrong, "the cluster"));

  const compared = live.filter(({ hash }) => own(hash) !== undefined);
  const members = compared.filter(({ hash }) => own(hash) === hash.hash).map(({ name }) => name);
  const lines = compared
    .filter(({ hash }) => own(hash) !== hash.hash)
    .map(({ name, hash }) => difference(hash, `the cluster's member ${name}`));
  if (lines.length > 0 && members.length > 0)
    lines.push(
      `the backup matches ${members.join(", ")}, so the members have different data: run quorate doctor with the same connection flags`,
    );
  if (lines.length > 0) throw new Error(lines.join("\n"));

  const uncomparedMembers = asked
    .filter(({ hash }) => typeof hash === "string" || own(hash) === undefined)
    .map(({ name, hash }) => ({
      name,
      reason: typeof hash === "string" ? hash : "it has compacted less history than the backup",
    }));
  if (asked.length > 0 && members.length === 0)
    throw new Error(uncomparedMembers.map(uncomparedText).join("\n"));
  const distinct = new Map(compared.map(({ hash }) => [pointOf(hash), hash]));
  const matches = [
    ...known.map((hash) => ({ ...hash, isLive: false })),
    ...[...distinct.values()].map((hash) => ({ ...hash, isLive: true })),
  ];
  return { matches, members, uncomparedMembers };
}

export const uncomparedText = ({ name, reason }: Compared["uncomparedMembers"][number]): string =>
  `member ${name} was not compared: ${reason}`;

/**
 * Computes the store's hash for each wanted point. A hash depends on the compact revision, so a
 * point is skipped if the store is already compacted further.
 */
function hashesOf(store: Store, wanted: readonly KeyValueHash[]): Map<string, number> {
  const hashes = new Map<string, number>();
  for (const point of wanted.toSorted((a, b) => a.compactRevision - b.compactRevision)) {
    const { revision, compactRevision } = point;
    if (compactRevision < store.compactedRevision || hashes.has(pointOf(point))) continue;
    if (compactRevision > store.compactedRevision) store.compact(compactRevision);
    hashes.set(pointOf(point), runToEnd(store.hashByRevision(revision)).hash);
  }
  return hashes;
}
