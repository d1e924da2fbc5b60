// Reads the backup flags, and opens the storage that they name.
import { resolve } from "node:path";
import { Archive } from "./archive/archive.ts";
import { storeCalls } from "./archive/store-calls.ts";
import { nodeCodec } from "./archive/compression.ts";
import { parseKeys } from "./archive/envelope.ts";
import { readAge, readDuration, readLines, refuse, type Settings } from "./flag-values.ts";
import { storeFlags } from "./flags/index.ts";
import type { Policy } from "./record/context.ts";
import { parseSchedule } from "./record/schedule.ts";
import type { RetentionSetting } from "./record/shared-retention.ts";
import { readS3Options } from "./s3-settings.ts";
import type { FsCalls } from "./store/blocking-fs.ts";
import { FolderStore } from "./store/folder-store.ts";
import { nodeFiles } from "./store/node-files.ts";
import type { ObjectStore } from "./store/object-store.ts";
import { S3Store } from "./store/s3-store.ts";
import { StoreThread } from "./store-thread.ts";

export interface BackupStore extends Disposable {
  readonly archive: Archive;
}

/**
 * Checks the flags and reads the files that they name. It sends no request. With `inThread`, all
 * storage operations run on a separate thread.
 */
export function openStore(settings: Settings, { inThread = false } = {}): BackupStore {
  const { text, prefix, host } = settings;
  const store = openObjectStore(settings);
  const keys = readEncryptionKeys(settings);
  const compression = text("compression").toLowerCase();
  if (!["brotli", "none"].includes(compression)) refuse(settings, "compression", "brotli or none");
  const compresses = compression !== "none";
  const options = { keys, host, codec: nodeCodec(), compresses };
  if (!inThread)
    return { archive: new Archive(store, options), [Symbol.dispose]: () => store.close?.() };
  store.close?.();
  const flags = Object.fromEntries(storeFlags.map(({ name }) => [name, text(name)]));
  const data = { flags, prefix, environment: { ...settings.environment }, keys, compresses };
  const thread = new StoreThread(store.location, data);
  return {
    archive: new Archive(storeCalls(store.location, thread.call), options),
    [Symbol.dispose]: () => thread.close(),
  };
}

/** Throws if the key file is invalid. Without one there are no keys. */
export function readEncryptionKeys(settings: Settings): Uint8Array[] {
  const file = settings.text("encryption-key-file");
  return file === "" ? [] : parseKeys(readLines(settings, file), file);
}

/** Opens the folder or the S3 bucket. Throws unless the flags name exactly one of them. */
export function openObjectStore(
  settings: Settings,
  fs?: FsCalls,
): ObjectStore & { close?(): void } {
  const { text, prefix } = settings;
  const isS3 = text("s3") === "true" || text("s3-bucket") !== "" || text("s3-endpoint") !== "";
  if (isS3 === (text("dir") !== "")) {
    throw new Error(`specify exactly one backup location: --${prefix}dir or --${prefix}s3-bucket`);
  }
  if (/^\w+:\/\//.test(text("dir"))) refuse(settings, "dir", "a directory, not a URL");
  return isS3
    ? new S3Store(readS3Options(settings))
    : new FolderStore(nodeFiles(fs), resolve(text("dir")));
}

/** Reads the schedule, the retention and the upload interval. Throws for an invalid value. */
export function readPolicy(settings: Settings): Policy {
  const name = "snapshot-schedule-cron";
  const schedule =
    parseSchedule(settings.text(name), settings.host.clock.wallMs()) ??
    refuse(settings, name, 'a schedule such as "0 */12 * * *", "@daily" or "@every 6h"');
  return {
    schedule,
    retention: readRetention(settings),
    intervalMs: readDuration(settings, "interval"),
  };
}

/** Reads how many snapshots are kept, and for how long. Throws for an invalid value. */
export function readRetention(settings: Settings): RetentionSetting {
  const count = settings.text("snapshot-retention");
  if (!/^\d*$/.test(count)) refuse(settings, "snapshot-retention", "a number of snapshots");
  const ageOf = (name: string): number | undefined =>
    /^0[dhms]?$/.test(settings.text(name).trim()) ? 0 : readAge(settings, name);
  return {
    count: count === "" ? undefined : Number(count),
    ageMs: ageOf("retention-age"),
    timelineAgeMs: ageOf("timeline-retention-age"),
  };
}
