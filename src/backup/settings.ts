// Reads the flags of a backup, and opens the store that they name.
import { resolve } from "node:path";
import { parseDuration } from "../base/index.ts";
import { type Host, readWholeFile } from "../io/host/index.ts";
import { Archive } from "./archive/archive.ts";
import { nodeCodec } from "./archive/compression.ts";
import { parseKeys } from "./archive/envelope.ts";
import type { Retention } from "./archive/retention.ts";
import type { FlagText } from "./flags/index.ts";
import type { Policy } from "./record/context.ts";
import { parseSchedule } from "./record/schedule.ts";
import { FolderStore } from "./store/folder-store.ts";
import { nodeFiles } from "./store/node-files.ts";
import { type Environment, readCredentials } from "./store/s3-credentials.ts";
import { S3Store } from "./store/s3-store.ts";

const settingsFileBytesMax = 1 << 20;
const durationMsMax = 86_400_000;

export interface Settings {
  readonly text: FlagText;
  /** What stands before the name of each flag, for messages. */
  readonly prefix: string;
  readonly environment: Environment;
  readonly host: Host;
}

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
  const s3 = isS3 ? openS3(settings) : undefined;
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

/** Reads a flag that takes a Go duration or a number of days. Undefined when it is not set. */
export function readAge(settings: Settings, name: string): number | undefined {
  const value = settings.text(name).trim();
  if (value === "") return undefined;
  const ms = /^\d+d$/.test(value)
    ? Number(value.slice(0, -1)) * 86_400_000
    : (parseDuration(value) ?? 0);
  return ms > 0 ? ms : refuse(settings, name, "a duration such as 90s, 12h or 30d");
}

function openS3(settings: Settings): S3Store {
  const { text, environment, host } = settings;
  const [bucket, folder, caFile] = [text("s3-bucket"), text("s3-folder"), text("s3-endpoint-ca")];
  if (!/^\w[\w.-]*$/.test(bucket)) refuse(settings, "s3-bucket", "the name of a bucket");
  if (/(^|\/)\.\.?(\/|$)/.test(folder))
    refuse(settings, "s3-folder", 'a path without "." and ".."');
  const lookup = text("s3-bucket-lookup-type").toLowerCase();
  if (!["auto", "dns", "path"].includes(lookup))
    refuse(settings, "s3-bucket-lookup-type", "auto, dns or path");
  const endpoint = readEndpoint(settings);
  const suitsDns = endpoint.hostname.endsWith(".amazonaws.com") && /^[a-z\d-]+$/.test(bucket);
  const credentials = () => readCredentials(text, environment, (path) => readLines(settings, path));
  credentials();
  return new S3Store({
    endpoint,
    bucket,
    folder,
    credentials,
    isBucketInHost: lookup === "dns" || (lookup === "auto" && suitsDns),
    region: text("s3-region"),
    clock: host.clock,
    timeoutMs: readDuration(settings, "s3-timeout"),
    tls: {
      rejectUnauthorized: text("s3-skip-ssl-verify") !== "true",
      ...(caFile !== "" && { ca: readLines(settings, caFile).join("\n") }),
    },
  });
}

function readEndpoint({ text, prefix }: Settings): URL {
  const given = text("s3-endpoint");
  const url = given.includes("://")
    ? given
    : `${text("s3-insecure") === "true" ? "http" : "https"}://${given}`;
  if (/^https?:\/\/[^/@?#]+\/?$/i.test(url) && URL.canParse(url)) return new URL(url);
  // The value is not repeated, because it may hold a password.
  throw new Error(`--${prefix}s3-endpoint takes HOST[:PORT] or http[s]://HOST[:PORT]`);
}

function readDuration(settings: Settings, name: string): number {
  const ms = parseDuration(settings.text(name)) ?? 0;
  return ms >= 10 && ms <= durationMsMax
    ? ms
    : refuse(settings, name, "a duration from 10ms to 24h");
}

/** The trimmed lines of a text file, without empty ones and comments. */
function readLines({ host }: Settings, path: string): string[] {
  if ((host.disk.stat(path)?.size ?? 0) > settingsFileBytesMax)
    throw new Error(`${path} is larger than 1 MiB`);
  const bytes = Buffer.from(readWholeFile(host.disk, path));
  // Windows PowerShell redirects output as UTF-16.
  const text = bytes.toString(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf16le" : "utf8");
  return text
    .split(/[\r\n]/)
    .map((line) => line.trim())
    .filter((line) => /^[^#;]/.test(line));
}

function refuse({ text, prefix }: Settings, name: string, wanted: string): never {
  throw new Error(`--${prefix}${name} takes ${wanted}, but is ${JSON.stringify(text(name))}`);
}
