// Starts servers on copies of released data, and reads them with etcdctl.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { connect, type Etcd } from "../../src/client/index.ts";
import { requestsPrefix } from "../../src/settings/index.ts";
import { sampleOr } from "../support/bulk.ts";
import { etcdctl, longTimeouts, run } from "../e2e/command.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { projectRoot } from "../support/project-root.ts";
import { waitMsMax } from "../support/wait-limit.ts";
import { lastVersion, releases } from "./releases.ts";

/** The files that one release wrote. */
export class Release {
  readonly version: string;

  constructor(version: string) {
    this.version = version;
  }

  path(file: string): string {
    return join(import.meta.dirname, this.version, file);
  }

  text(file: string): string {
    return readFileSync(this.path(file), "utf8");
  }

  lines(file: string): string[] {
    return this.text(file).trim().split("\n");
  }
}

/** The first release with revision times, backups and exports. */
export const withFirstBackups = new Release("0.2.0-early");
/** The releases with the autopilot, limits and backups of format 2. Their folders have the same files. */
export const withAutopilot = [
  ...Object.keys(releases),
  "0.5.0-second",
  "0.6.0-second",
  "0.7.0-second",
  "0.8.0-second",
  "0.9.0-second",
  "0.10.0-second",
  "0.11.0-second",
].map((version) => new Release(version));

/** The releases whose data a server or a command opens. CI takes the first and the last. */
export const openedReleases = sampleOr(
  ["0.2.0", lastVersion].map((version) => new Release(version)),
  withAutopilot,
);

export const releasesSince = (first: string): Release[] =>
  Object.keys(releases)
    .filter((version) => version.localeCompare(first, "en", { numeric: true }) >= 0)
    .map((version) => new Release(version));

/** Unpacks the contents of an archive's one folder, or of the folder `only`. */
export async function unpack(archive: string, folder: string, only?: string): Promise<void> {
  mkdirSync(folder, { mode: 0o700, recursive: true });
  const args = ["-xzf", archive, "-C", folder, "--strip-components=1"];
  const done = await run("tar", only === undefined ? args : [...args, only]);
  assert.equal(done.code, 0, done.stderr);
}

/** Starts ours on the data directory in an archive. */
export const startOn = (archive: string): Promise<ServerProcess> =>
  ServerProcess.start({
    kind: "quorate",
    flags: ["--name=r"],
    prepare: ({ dataDirectory }) => unpack(archive, dataDirectory),
  });

export const connectTo = ({ endpoint }: ServerProcess): Etcd =>
  connect({ endpoints: endpoint, timeoutMs: waitMsMax });

/** The arguments that name the only open request. */
export async function openRequestOf(etcd: Etcd): Promise<string[]> {
  const requests = await etcd.list({ prefix: requestsPrefix }).all();
  assert.equal(requests.length, 1);
  const { key, modRevision } = requests[0]!;
  return [key.slice(requestsPrefix.length), `--revision=${modRevision}`];
}

/** Parses the output of `quorate events`, and leaves out each `text`, whose wording may change. */
export const eventsIn = (output: string): object[] =>
  (output.match(/.+/g) ?? []).map((line) => {
    const { text: _text, ...event } = JSON.parse(line) as Record<string, unknown>;
    return event;
  });

export const flagsFor = ({ endpoint }: ServerProcess): string[] => [
  `--endpoints=${endpoint}`,
  ...longTimeouts,
];

export async function quorate(...args: string[]): Promise<string> {
  const done = await run(join(projectRoot, "bin/quorate"), args, { environment: { TZ: "UTC" } });
  assert.equal(done.code, 0, done.stdout + done.stderr);
  return done.stdout;
}

export async function ctl(server: ServerProcess, ...args: string[]): Promise<string> {
  const done = await etcdctl(server.endpoint, args);
  assert.equal(done.code, 0, `${server.kind}, etcdctl ${args.join(" ")}: ${done.stderr}`);
  return done.stdout;
}

/** Reads HashKV's answer in the JSON of etcdctl or of the gateway. */
export const hashOf = (text: string): { hash: number; revision: number } => ({
  hash: Number(/"hash":(\d+)/.exec(text)?.[1]),
  revision: Number(/"hash_?[rR]evision":(\d+)/.exec(text)?.[1]),
});

/** Cuts the header off a range's JSON. It stays text, because lease ids are too large for numbers. */
export const keysOf = (text: string): string => text.trim().slice(text.indexOf('"kvs":'));

export const allKeys = async (server: ServerProcess): Promise<string> =>
  keysOf(await ctl(server, "get", "--prefix", "", "-w", "json"));
