// snapshot save: writes one member's database, and renames the file only when it is complete.
import { createHash, type Hash } from "node:crypto";
import { writeSync } from "node:fs";
import { type FileHandle, open, rename, rm } from "node:fs/promises";
import { errnoTexts, formatDuration, hexOf, humanSize, redactLogins } from "../../../base/index.ts";
import { methods } from "../../../client/wire/index.ts";
import { errorByMessage, EtcdError, statusText } from "../../../core/errors/index.ts";
import { type Call, ExitError, onlyArgument } from "../../../io/command-line/index.ts";
import { type GoJson, logText } from "../../../terminal/go-output/index.ts";
import { type Client, clientFor, failureText } from "../cluster/client.ts";
import { readSettings } from "../../../terminal/connection/index.ts";
import { ProgressLine } from "../../../terminal/printing/index.ts";

const checksumBytes = 32;
const sectorBytes = 512;

export async function save(call: Call): Promise<void> {
  const path = onlyArgument(call, "snapshot save expects one argument <filename>");
  const settings = await readSettings(call);
  const { givenEndpoints } = settings;
  if (givenEndpoints.length !== 1) {
    const all = givenEndpoints.map(redactLogins).join(" ");
    const why = `snapshot must be requested to one selected node, not multiple [${all}]`;
    throw new ExitError(5, why);
  }
  using client = await clientFor(call, settings);
  const version = await saveAs(client, path);
  call.out(`Snapshot saved at ${path}\n`);
  if (version !== "") call.out(`Server version ${version}\n`);
}

async function saveAs(client: Client, path: string): Promise<string> {
  const log = (message: string, fields: Readonly<Record<string, GoJson>>): void =>
    client.call.err(logText({ level: "info", caller: "etcdctl/snapshot", message, fields }));
  const partPath = `${path}.part`;
  const file = await open(partPath, "w", 0o600).catch((error: NodeJS.ErrnoException) => {
    throw failed(`could not open ${partPath} (open ${partPath}: ${systemText(error)})`);
  });
  try {
    log("created temporary db file", { path: partPath });
    const startedMs = performance.now();
    const endpoint = client.settings.endpoints[0]!;
    log("fetching snapshot", { endpoint });
    const { size, version } = await fetch(client, file);
    await file.sync();
    await file.close();
    const took = formatDuration(performance.now() - startedMs);
    const fields = { endpoint, size: humanSize(size), took, "etcd-version": version };
    log("fetched snapshot", fields);
    await rename(partPath, path).catch((error: NodeJS.ErrnoException) => {
      const why = `rename ${partPath} ${path}: ${systemText(error)}`;
      throw failed(`could not rename ${partPath} to ${path} (${why})`);
    });
    log("saved", { path });
    return version;
  } catch (error) {
    if (error instanceof ExitError) throw error;
    throw failed(`could not write snapshot: ${systemText(error as NodeJS.ErrnoException)}`);
  } finally {
    await file.close().catch(() => {});
    await rm(partPath, { force: true });
  }
}

/** Writes the stream to a file, and verifies the checksum at its end. */
async function fetch(
  client: Client,
  file: FileHandle,
): Promise<{ readonly size: number; readonly version: string }> {
  const { call, settings, wire } = client;
  const isLimited = call.flags.isChanged("command-timeout");
  const timeoutMs = isLimited ? settings.commandTimeoutMs : undefined;
  const stream = wire.stream(methods.snapshot, { timeoutMs });
  stream.send({});
  const hash = createHash("sha256");
  let tail: Uint8Array = Buffer.alloc(0);
  let size = 0;
  let version = "";
  using progress = new ProgressLine();
  const answers = stream[Symbol.asyncIterator]();
  for (;;) {
    const next = await answers.next().catch((error: unknown) => {
      throw failed(
        size === 0 ? refusalText(error) : `could not write snapshot: ${failureText(error)}`,
      );
    });
    if (next.done === true) break;
    const { blob, remainingBytes } = next.value;
    version ||= next.value.version;
    size += blob.length;
    // Write synchronously. Nothing else needs this thread, and the thread pool costs more than the write.
    for (let at = 0; at < blob.length;) at += writeSync(file.fd, blob, at);
    tail = hashUpToChecksum(hash, tail, blob);
    progress.show(`${humanSize(size)} of ${humanSize(size + remainingBytes)}`);
  }
  if (size % sectorBytes !== checksumBytes) {
    throw failed(`sha256 checksum not found [bytes: ${size}]`);
  }
  const computed = hash.digest();
  if (!computed.equals(tail)) {
    throw failed(`expected sha256 ${hexOf(tail)}, got ${hexOf(computed)}`);
  }
  return { size, version };
}

/** Hashes `tail` and `blob` except for their last bytes, which may be the checksum. Returns those. */
function hashUpToChecksum(hash: Hash, tail: Uint8Array, blob: Uint8Array): Uint8Array {
  const isShort = blob.length < checksumBytes;
  if (!isShort) hash.update(tail);
  const rest = isShort ? Buffer.concat([tail, blob]) : blob;
  hash.update(rest.subarray(0, -checksumBytes));
  return rest.subarray(-checksumBytes);
}

/** Go's client does not convert this stream's first error, so its text includes the gRPC code. */
const refusalText = (error: unknown): string =>
  error instanceof EtcdError && errorByMessage(error.message) !== undefined
    ? statusText(error)
    : failureText(error);

const failed = (message: string): ExitError => new ExitError(5, message);

const systemText = ({ code = "", message }: NodeJS.ErrnoException): string =>
  errnoTexts[code] ?? message;
