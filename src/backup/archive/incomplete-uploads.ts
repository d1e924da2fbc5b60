// Finds and removes the parts of snapshots whose upload has not been finished with a mark.
import { listAll, type ObjectStore } from "../store/object-store.ts";
import { forEachConcurrently, parallelRequests } from "../waiting.ts";
import { storedPages } from "./listing.ts";
import { type Snapshot, snapshotName } from "./names.ts";

export async function listIncomplete(store: ObjectStore, timeline: string): Promise<Snapshot[]> {
  const begun = new Map<string, Snapshot>();
  const marks = new Set<string>();
  for await (const page of storedPages(store, `${timeline}/`))
    for (const object of page) {
      if (object.kind !== "snapshot") continue;
      if (object.ending === "") marks.add(object.name);
      else begun.set(snapshotName(object), object);
    }
  return [...begun].filter(([name]) => !marks.has(name)).map(([, snapshot]) => snapshot);
}

/** Returns the number of objects that were removed, which is 0 if the upload has been finished meanwhile. */
export async function removeIncomplete(store: ObjectStore, snapshot: Snapshot): Promise<number> {
  const mark = snapshotName(snapshot);
  const names = await listAll(store, mark);
  if (names.includes(mark)) return 0;
  const parts = names.filter((name) => name.startsWith(`${mark}.`));
  await forEachConcurrently(parts, parallelRequests, (name) => store.remove(name));
  return parts.length;
}
