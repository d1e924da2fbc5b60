// A manifest is a small object in which a writer identifies itself and its cluster.
import type { Mark } from "./batch.ts";
import { DamagedObjectError, KeyError } from "./envelope.ts";
import { byPoint, folderOf, manifestName, type Run } from "./names.ts";
import type { Timeline } from "./timeline.ts";
import type { Archive } from "./archive.ts";

export interface MemberIds {
  readonly current: readonly string[];
  readonly removed: readonly string[];
}

export interface Manifest {
  /** The cluster's state when the run began. */
  readonly mark: Mark;
  /** The names of the cluster's members. */
  readonly members: readonly string[];
  /** The peer URLs of all members. A stored manifest may lack them. */
  readonly peerUrls?: readonly string[];
  /**
   * The ids of the members and of the removed members, in hex. They show which side of a forced start wrote the
   * timeline. Only a writer inside a member records them.
   */
  readonly memberIds?: MemberIds | undefined;
  /** The timelines of other clusters that a writer saw growing while it wrote this one. */
  readonly beside?: readonly string[] | undefined;
  /** True if the writer stores an alarm for each of its losses. Otherwise it stored only a marker. */
  readonly recordsOwners?: boolean;
  /** The timelines that began next to a run of this one, which retention may have removed. Use `knownCopiesIn`. */
  readonly knownCopies?: readonly string[] | undefined;
  /** The revision at which the timeline began, which retention may have removed. A stored manifest may lack it. */
  readonly startRevision?: number | undefined;
  /** A member's name, or a command and its host. */
  readonly writer: string;
  /** How often the writer uploads changes; absent for `backup save`. */
  readonly intervalMs?: number | undefined;
  /**
   * True if the writer maintains a head object, so that a missing head means that objects were
   * lost.
   */
  readonly keepsHead?: boolean;
  /** When a writer last found that a part of the history cannot be restored; 0 for never. */
  readonly lastGapMs: number;
  /** The first revision of each hole that has been reported. */
  readonly holes: readonly number[];
}

/**
 * Reads the manifest of the run that wrote last. Returns undefined if the timeline has none.
 * @throws DamagedObjectError, KeyError
 */
export async function readManifest(
  archive: Archive,
  { manifests, lastWrite }: Timeline,
): Promise<Manifest | undefined> {
  const named = manifests.findLast(({ run }) => run.id === lastWrite.run.id) ?? manifests.at(-1);
  const content = named && (await archive.find(manifestName(named)));
  return content && (JSON.parse(content.toString()) as Manifest);
}

/** Returns the run's newest manifest, or undefined if it cannot be read, for example because it has another key. */
export async function readManifestOfRun(archive: Archive, run: Run): Promise<Manifest | undefined> {
  const listed = await archive.store.call("listStored", `${folderOf(run)}/manifest-`, {});
  const name = listed
    .filter(({ ending }) => ending === "")
    .toSorted(byPoint)
    .at(-1)?.name;
  try {
    const content = name === undefined ? undefined : await archive.find(name);
    return content && (JSON.parse(content.toString()) as Manifest);
  } catch (error) {
    if (error instanceof DamagedObjectError || error instanceof KeyError) return undefined;
    throw error;
  }
}

/**
 * A stored manifest may list a shared timeline that its writer left as a copy's, also if that writer was the copy.
 * That claim holds only once the new timeline has a write, because until then both clusters match it.
 */
export function knownCopiesIn(
  manifest: Manifest | undefined,
  { newest }: Timeline,
): readonly string[] {
  const { knownCopies = [], beside = [], startRevision } = manifest ?? {};
  return knownCopies.filter((id) => startRevision !== newest.revision || !beside.includes(id));
}
