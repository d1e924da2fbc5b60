// Compares a stored timeline with the writer's cluster, also if the timeline cannot be read.
import { type AuthImage, readAuth, usersDigestOf } from "../archive/auth-image.ts";
import type { Mark } from "../archive/batch.ts";
import { DamagedObjectError, KeyError, UnknownKeyError } from "../archive/envelope.ts";
import { randomId } from "../archive/names.ts";
import type { Timeline } from "../archive/timeline.ts";
import { isBeingWritten } from "../inspect.ts";
import { compare, readStored, type Stored, type Verdict } from "./comparison.ts";
import type { Context } from "./context.ts";
import { discard, download } from "./download.ts";
import { reportFailure } from "./status.ts";

export async function compareTimeline(
  context: Context,
  timeline: Timeline,
  live: Mark,
): Promise<{ verdict: Verdict; manifest: Stored["manifest"] }> {
  try {
    const stored = await readStored(context, timeline);
    const verdict = await compare(context, stored, live);
    const isUnproved = verdict.is === "same" && (await hasOtherUsers(context, stored, live));
    return { verdict: isUnproved ? { is: "unknown" } : verdict, manifest: stored.manifest };
  } catch (error) {
    return { verdict: verdictOnUnreadable(context, timeline, error), manifest: undefined };
  }
}

/** Whether a timeline without keys has other users than the cluster, after equally many changes. */
async function hasOtherUsers(context: Context, stored: Stored, live: Mark): Promise<boolean> {
  const { timeline, marks } = stored;
  const ends = [timeline.changes.at(-1), timeline.snapshots.at(-1)];
  if (ends.some((end) => end !== undefined && end.revision > 1)) return false;
  const digest = marks.findLast(
    ({ authVersion, usersDigest }) => authVersion === live.authVersion && usersDigest !== undefined,
  )?.usersDigest;
  return digest !== undefined && digest !== usersDigestOf(await readUsers(context), 1);
}

async function readUsers(context: Context): Promise<AuthImage> {
  if (context.local !== undefined) return readAuth(context.local.backend());
  // etcd's API exposes password hashes only in a snapshot.
  const path = `${context.scratch.folder}/compared-${randomId(context.host.random)}.db`;
  const { auth } = await download(context, path);
  await discard(context, path);
  return auth;
}

/**
 * Returns the result of a further comparison with a timeline whose end is readable. Its older objects may
 * need a key that has been removed, and waiting for that would stop the backup for good. The result is
 * then undefined, which must not count as a match, because the timeline would never be compared again.
 */
export async function unlessLocked<Result>(
  { log }: Context,
  { id }: Timeline,
  comparison: Promise<Result>,
): Promise<Result | undefined> {
  try {
    return await comparison;
  } catch (error) {
    if (!(error instanceof KeyError)) throw error;
    log.warn("backup cannot check a timeline for lost writes", { timeline: id, error });
    return undefined;
  }
}

function verdictOnUnreadable(context: Context, timeline: Timeline, error: unknown): Verdict {
  const { archive, host, log } = context;
  // A forgotten key file must not turn an encrypted backup into a plain one.
  if (error instanceof KeyError && !archive.isEncrypted) return { is: "refused", error };
  if (!(error instanceof DamagedObjectError || error instanceof KeyError)) throw error;
  if (error instanceof UnknownKeyError) {
    // Another writer is active and has a newer key file. A second timeline would hide that
    // mistake.
    const written = { lastWriteMs: timeline.lastWrite.timeMs, intervalMs: undefined };
    if (isBeingWritten(written, host.clock.wallMs())) return { is: "refused", error };
    reportFailure(context, error);
  }
  log.warn("backup cannot continue a timeline", { timeline: timeline.id, error });
  return { is: error instanceof DamagedObjectError ? "damaged" : "locked" };
}
