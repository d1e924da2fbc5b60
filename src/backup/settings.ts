// Reads the flags of a backup, and opens the store that they name.
import { resolve } from "node:path";
import { Archive } from "./archive/archive.ts";
import { nodeCodec } from "./archive/compression.ts";
import { parseKeys } from "./archive/envelope.ts";
import type { Retention } from "./archive/retention.ts";
import { readAge, readDuration, readLines, refuse, type Settings } from "./flag-values.ts";
import type { Policy } from "./record/context.ts";
import { parseSchedule } from "./record/schedule.ts";
import { readS3Options } from "./s3-settings.ts";
import { FolderStore } from "./store/folder-store.ts";
import { nodeFiles } from "./store/node-files.ts";
import { S3Store } from "./store/s3-store.ts";

export interface BackupStore extends Disposable {
  readonly archive: Archive;
}

/** Checks the flags and reads the files that they name. It sends no request. */
export function openStore(settings: Settings): BackupStore {
  const { text, prefix, host } = settings;
  const isS3 = text("s3") === "true" || text("s3-bucket") !== "" || text("s3-endpoint") !== "";
  if (isS3 === (text("dir") !== "")) {
    throw new Error(`name one place for the backups: --${prefix}dir or --${prefix}s3-bucket`);
  }
  const keyFile = text("encryption-key-file");
  const keys = keyFile === "" ? [] : parseKeys(readLines(settings, keyFile), keyFile);
  if (/^\w+:\/\//.test(text("dir"))) refuse(settings, "dir", "a folder, not a URL");
  const compression = text("compression").toLowerCase();
  if (!["brotli", "none"].includes(compression)) refuse(settings, "compression", "brotli or none");
  const s3 = isS3 ? new S3Store(readS3Options(settings)) : undefined;
  const store = s3 ?? new FolderStore(nodeFiles(), resolve(text("dir")));
  const options = { keys, host, codec: nodeCodec(), compresses: compression !== "none" };
  return { archive: new Archive(store, options), [Symbol.dispose]: () => s3?.close() };
}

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

export function readRetention(settings: Settings): Retention {
  const count = settings.text("snapshot-retention");
  if (!/^\d+$/.test(count)) refuse(settings, "snapshot-retention", "a number of snapshots");
  return {
    count: Number(count),
    ageMs: readAge(settings, "retention-age"),
    timelineAgeMs: readAge(settings, "timeline-retention-age"),
  };
}
