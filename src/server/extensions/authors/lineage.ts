// Proves that the file of authors and the database describe the same history.
//
// Their contents cannot prove it, because another user can write the same keys and values at the same
// revisions. So a member draws a random id for each run, that is, for each period in which it applies
// entries to one database without a restart. A run sees exactly one history. The file and every commit of
// the database say which run's history they have, and up to which revision. Go's etcd
// erases that stamp with its first commit, and a snapshot for a client does not have it.
//
// A crash can leave either the file or the database in the previous run. Both therefore name that run too,
// and neither has to wait for the other.
import type { Random } from "../../../io/host/index.ts";

/** Says that a history is the one that this run saw, up to this revision. */
export interface Claim {
  readonly run: number;
  readonly revision: number;
}

/**
 * The run that wrote a file or a database, and the run before it. This is unrelated to the
 * autopilot's lineage of a cluster.
 */
export interface Lineage {
  readonly current: Claim;
  readonly previous: Claim;
}

export const noClaim: Claim = { run: 0, revision: 0 };
export const lineageBytes = 32;

/** Begins a run with a random id of 52 bits. Its claim covers all revisions that it will apply. */
export function beginRun(previous: Claim, random: Random): Lineage {
  const bytes = new Uint8Array(8);
  random.fill(bytes);
  const run = 1 + Number(new DataView(bytes.buffer).getBigUint64(0) >> 12n);
  return { current: { run, revision: Infinity }, previous };
}

/** Returns the longest history that both are proved to have. */
export function sharedClaim(one: Lineage, other: Lineage): Claim {
  for (const { run, revision } of [one.current, one.previous]) {
    const same = [other.current, other.previous].find((claim) => claim.run === run);
    if (same !== undefined) return { run, revision: Math.min(revision, same.revision) };
  }
  return noClaim;
}

export function encodeLineage({ current, previous }: Lineage): Uint8Array {
  const view = new DataView(new ArrayBuffer(lineageBytes));
  const fields = [current.run, current.revision, previous.run, previous.revision];
  for (const [at, field] of fields.entries()) view.setFloat64(8 * at, field, true);
  return new Uint8Array(view.buffer);
}

export function decodeLineage(bytes: Uint8Array): Lineage {
  const view = new DataView(bytes.buffer, bytes.byteOffset, lineageBytes);
  const claimAt = (at: number): Claim => ({
    run: view.getFloat64(at, true),
    revision: view.getFloat64(at + 8, true),
  });
  return { current: claimAt(0), previous: claimAt(16) };
}
