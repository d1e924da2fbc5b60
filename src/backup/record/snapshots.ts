// Takes a snapshot and uploads it in parts. A record next to the local copy lets the next process
// finish an interrupted upload.
import { humanSize } from "../../base/index.ts";
import { existsOn, readWholeFile, unlinkIfThere, writeWholeFile } from "../../io/host/index.ts";
import { type AuthImage, usersDigestOf } from "../archive/auth-image.ts";
import type { Mark } from "../archive/batch.ts";
import { partNames, type Run, type Snapshot, snapshotName } from "../archive/names.ts";
import { activeMs } from "../archive/retention.ts";
import { forEachConcurrently } from "../waiting.ts";
import type { Context } from "./context.ts";
import { discard, download, yieldToClients } from "./download.ts";

const parallelParts = 2;

export interface Upload {
  readonly snapshot: Snapshot;
  readonly mark: Mark;
  readonly bytes: number;
  readonly partBytes: number;
}

const copyPath = ({ scratch }: Context): string => `${scratch.folder}/snapshot.db`;
const uploadRecordPath = ({ scratch }: Context): string => `${scratch.folder}/upload.json`;

/** Copies the database into the scratch folder. */
export async function prepareUpload(
  context: Context,
  { run, sequence, periodOf }: { run: Run; sequence: number; periodOf: (timeMs: number) => number },
): Promise<Upload & { auth: AuthImage }> {
  const { source, host, scratch } = context;
  const { partBytes } = context.sizes;
  await removeLocalCopy(context);
  const position = { ...(await source.position()), raftIndex: await source.raftIndex() };
  const { revision, timeMs, bytes, auth } = await download(context, copyPath(context));
  const parts = Math.ceil(bytes / partBytes);
  const snapshot = { run, sequence, revision, timeMs, period: periodOf(timeMs), parts };
  const mark = {
    ...position,
    revision,
    authVersion: auth.version,
    usersDigest: usersDigestOf(auth, revision),
    hash: await source.hash(revision),
  };
  const upload = { snapshot, mark, bytes, partBytes };
  writeWholeFile(
    host.disk,
    `${uploadRecordPath(context)}.new`,
    Buffer.from(JSON.stringify(upload)),
  );
  host.disk.rename(`${uploadRecordPath(context)}.new`, uploadRecordPath(context));
  host.disk.syncDirectoryNow(scratch.folder);
  return { ...upload, auth };
}

/** Uploads the parts that are not `stored` yet, and returns their number. */
async function uploadParts(
  context: Context,
  { snapshot, bytes, partBytes }: Upload,
  stored: ReadonlySet<string>,
): Promise<number> {
  const { archive, status } = context;
  const missing = [...partNames(snapshot).entries()].filter(([, name]) => !stored.has(name));
  await forEachConcurrently(missing, parallelParts, async ([part, name]) => {
    const range = { start: part * partBytes, end: Math.min(bytes, (part + 1) * partBytes) };
    const written = await archive.write(name, { path: copyPath(context), ...range });
    status.uploadedBytes += written.storedBytes;
    await yieldToClients(context, written.bytes);
  });
  return missing.length;
}

const storedParts = async ({ archive }: Context, snapshot: Snapshot): Promise<Set<string>> =>
  new Set(await archive.store.call("listAll", snapshotName(snapshot)));

/** Uploads the parts that are not `stored` yet, and then the mark that completes the snapshot. */
export async function finishUpload(
  context: Context,
  upload: Upload,
  stored: ReadonlySet<string> = new Set(),
): Promise<void> {
  const { archive, host, log } = context;
  const { snapshot, mark, bytes } = upload;
  const uploaded = await uploadParts(context, upload, stored);
  // Another writer that found the storage full may have taken so slow an upload for an abandoned one.
  const replaceRemovedParts = async (): Promise<void> => {
    if (host.clock.wallMs() >= snapshot.timeMs + activeMs)
      await uploadParts(context, upload, await storedParts(context, snapshot));
  };
  // A mark without its parts would stop a plain restore, and the parts may not fit again.
  await replaceRemovedParts();
  await archive.write(snapshotName(snapshot), [Buffer.from(JSON.stringify(mark))]);
  // The mark protects the parts from now on, so this is the last check.
  await replaceRemovedParts();
  if (uploaded === snapshot.parts) context.checks.addStored(snapshot);
  await removeLocalCopy(context);
  log.info("backup stored a snapshot", {
    revision: snapshot.revision,
    size: humanSize(bytes),
    "resumed-parts": snapshot.parts - uploaded,
  });
}

/** Removes the stored parts and the local copy of an unfinished upload. */
export async function abandonUpload(context: Context): Promise<void> {
  const upload = readUploadRecord(context);
  if (upload !== undefined) await context.archive.store.call("removeIncomplete", upload.snapshot);
  await removeLocalCopy(context);
}

/** Finishes the upload that an earlier run left, unless a newer snapshot has made it obsolete. */
export async function resumeUpload(context: Context): Promise<void> {
  const upload = readUploadRecord(context);
  if (upload === undefined) return await removeLocalCopy(context);
  const { run, timeMs } = upload.snapshot;
  const timeline = await context.archive.recent(run.timeline);
  if (timeline === undefined || timeline.snapshots.some((snapshot) => snapshot.timeMs >= timeMs))
    return await removeLocalCopy(context);
  await finishUpload(context, upload, await storedParts(context, upload.snapshot));
}

export const hasUnfinishedUpload = (context: Context): boolean =>
  readUploadRecord(context) !== undefined;

/** Returns undefined if there is no record, or if it does not match the local copy. */
export function readUploadRecord(context: Context): Upload | undefined {
  const { disk } = context.host;
  try {
    const upload = JSON.parse(
      Buffer.from(readWholeFile(disk, uploadRecordPath(context))).toString(),
    ) as Upload;
    return disk.stat(copyPath(context))!.size === upload.bytes ? upload : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Removes the record first, and syncs that, so that a crash cannot leave it describing a later
 * copy.
 */
async function removeLocalCopy(context: Context): Promise<void> {
  const { disk } = context.host;
  if (!existsOn(disk, uploadRecordPath(context)) && !existsOn(disk, copyPath(context))) return;
  unlinkIfThere(disk, uploadRecordPath(context));
  disk.syncDirectoryNow(context.scratch.folder);
  await discard(context, copyPath(context));
}
