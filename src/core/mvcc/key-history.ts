// Finds the revisions of keys in the index, without reading any record. A key can have millions of
// revisions, so the search runs in steps, between which the store may be written and compacted.
import { type Budget, type Job, keyAfter, ownBytes } from "../../base/index.ts";
import { leastKey } from "./key.ts";
import type { Store } from "./store.ts";
import type { Ref } from "./tree/index.ts";

/** The budget charged for visiting one revision or key, which costs about one CPU cache miss. */
const visitCost = 0.1;

/**
 * Returns the subset of `revisions` in which the key was changed. Compacted changes are left out.
 */
export function* revisionsThatChanged(
  store: Store,
  { key, revisions }: { readonly key: Uint8Array; readonly revisions: readonly number[] },
  budget: Budget,
): Job<Set<number>> {
  const { keys } = store.index;
  const found = new Set<number>();
  let ref = store.index.entryOf(key);
  for (const revision of revisions.toSorted((a, b) => b - a)) {
    if (revision > store.currentRevision) continue;
    ref = yield* versionAt(store, { key, ref, revision }, budget);
    if (ref === 0) break;
    const isCompacted = keys.isDead(ref) && revision < store.compactedRevision;
    if (keys.main(ref) === revision && !isCompacted) found.add(revision);
  }
  return found;
}

/**
 * Calls `visit` with the mod revision of every key that existed at `revision`. If a later compaction
 * removes such a version meanwhile, it may be left out.
 */
export function* visitModRevisions(
  store: Store,
  revision: number,
  budget: Budget,
  visit: (modRevision: number) => void,
): Job {
  const { keys } = store.index;
  const visitLive = (ref: Ref): void => {
    if (ref !== 0 && !keys.isDead(ref)) visit(keys.main(ref));
  };
  const cursor = store.index.cursor();
  cursor.start(leastKey, undefined);
  for (let entry = cursor.next(); entry !== 0; entry = cursor.next()) {
    budget.left -= visitCost;
    const ref = stepBack(store, entry, revision, budget);
    if (budget.left > 0) {
      visitLive(ref);
      continue;
    }
    const key = ownBytes(keys.key(entry));
    visitLive(yield* versionAt(store, { key, ref, revision }, budget));
    yield* budget.pause();
    cursor.start(keyAfter(key), undefined);
  }
}

interface Search {
  readonly key: Uint8Array;
  /** The version of the key from which the search goes back. */
  readonly ref: Ref;
  readonly revision: number;
}

/** Returns the key's newest version up to the revision, or 0 if the index has none. */
function* versionAt(store: Store, { key, ref, revision }: Search, budget: Budget): Job<Ref> {
  const { keys } = store.index;
  let at = ref;
  for (;;) {
    at = stepBack(store, at, revision, budget);
    if (at === 0 || keys.main(at) <= revision) return at;
    const { compactedRevision } = store;
    yield* budget.pause();
    // A new compaction may have freed the version at which the search stopped.
    if (store.compactedRevision !== compactedRevision) at = store.index.entryOf(key);
  }
}

/** One step of `versionAt`. If the budget runs out, it returns a newer version that is not compacted. */
function stepBack(store: Store, ref: Ref, revision: number, budget: Budget): Ref {
  const { keys } = store.index;
  let at = ref;
  while (at !== 0 && keys.main(at) > revision) {
    if (keys.main(at) <= store.compactedRevision) return 0;
    if (budget.left <= 0) break;
    budget.left -= visitCost;
    at = keys.older(at);
  }
  return at;
}
