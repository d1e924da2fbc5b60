// Checks the files of a release as a user gets them.
import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { connect, type Etcd } from "../../src/client/index.ts";
import { longTimeouts } from "../../test/e2e/command.ts";
import { ServerProcess } from "../../test/e2e/server-process.ts";
import { waitMsMax } from "../../test/support/wait-limit.ts";

export interface Built {
  /** The folder that `npm run release` wrote. */
  readonly files: string;
  readonly version: string;
  readonly commit: string;
}

export const output = (program: string, args: readonly string[], cwd?: string): string =>
  execFileSync(program, args, { cwd, encoding: "utf8", env: { ...process.env, TZ: "UTC" } });

/** Starts the installed package as the only member, `r`, of a new cluster. */
export const startInstalled = (
  installed: string,
  [client = 0, peer = 0]: readonly number[],
  flags: string[] = [],
): Promise<ServerProcess> =>
  ServerProcess.start({
    kind: "quorate",
    program: join(installed, "bin/etcd"),
    address: { name: "r", ports: [client, peer], initialCluster: `r=http://127.0.0.1:${peer}` },
    flags,
  });

/** Connects with the installed package's client. */
export async function connectInstalled(installed: string, server: ServerProcess): Promise<Etcd> {
  const url = pathToFileURL(join(installed, "dist/client.js")).href;
  const client = (await import(url)) as { connect: typeof connect };
  return client.connect({ endpoints: server.endpoint, timeoutMs: waitMsMax });
}

interface Commands {
  readonly quorate: (...args: string[]) => Promise<string>;
  /** Runs the command as a request, and returns the arguments that name that request. */
  readonly request: (...args: string[]) => Promise<string[]>;
}

/** These do not block the process, so a service can run in it. */
export function installedCommands(
  installed: string,
  server: ServerProcess,
  cwd?: string,
): Commands {
  const at = [`--endpoints=${server.endpoint}`, ...longTimeouts];
  const quorate = async (...args: string[]): Promise<string> =>
    (await promisify(execFile)(join(installed, "bin/quorate"), [...args, ...at], { cwd })).stdout;
  return {
    quorate,
    async request(...args) {
      const printed = await quorate(...args, "--request", "--reason=load", "--json");
      const made = JSON.parse(printed) as { request: string; requestRevision: number };
      return [made.request, `--revision=${made.requestRevision}`];
    },
  };
}

export const tarFlags = ["--owner=0", "--group=0", "--numeric-owner", "--sparse", "-czf"];

export function packFolder(folder: string, archive: string): void {
  output("tar", [...tarFlags, archive, basename(folder)], dirname(folder));
}

async function checkPrograms(bin: string, { version, commit }: Built): Promise<void> {
  const reported = JSON.parse(output(join(bin, "quorate"), ["version", "--json"])) as {
    quorate: string;
    commit: string;
  };
  assert.equal(reported.quorate, version, `the version of ${bin}`);
  assert.ok(commit.startsWith(reported.commit), `${bin} was built from ${reported.commit}`);
  await using server = await ServerProcess.start({ kind: "quorate", program: join(bin, "etcd") });
  output(join(bin, "etcdctl"), [
    `--endpoints=${server.endpoint}`,
    "--command-timeout=60s",
    "put",
    "a",
    "1",
  ]);
  await using etcd = connect(server.endpoint);
  assert.equal((await etcd.get("a"))?.text, "1");
}

/** Installs the package into `scratch`, and returns its folder. Prints what it checked. */
export async function checkRelease(built: Built, scratch: string): Promise<string> {
  const { files, version } = built;
  output("sha256sum", ["--check", "--quiet", "SHA256SUMS"], files);
  console.log("checked: the checksums");
  const prefix = join(scratch, "project");
  mkdirSync(prefix);
  const archive = join(files, `quorate-${version}.tgz`);
  output("npm", ["install", "--offline", "--no-audit", "--no-fund", "--prefix", prefix, archive]);
  await checkPrograms(join(prefix, "node_modules/.bin"), built);
  console.log("checked: the package installs, names this commit, and serves");
  const name = `quorate-${version}-${process.platform}-${process.arch}`;
  if (existsSync(join(files, `${name}.tar.gz`))) {
    output("tar", ["-xzf", join(files, `${name}.tar.gz`)], scratch);
    await checkPrograms(join(scratch, name), built);
    console.log(`checked: ${name}.tar.gz names this commit, and serves`);
  }
  console.log("not started: the images, and archives of other systems; the long tier tries those");
  return join(prefix, "node_modules/quorate");
}
