// What `npm run release` makes: an archive that needs no Node, and a container image.
import assert from "node:assert/strict";
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { patientFlags } from "../e2e/ctl/patient-flags.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { projectRoot } from "../peers/peers.ts";
import { newFolder, run } from "./packed.ts";

const folder = newFolder();
const release = join(folder, "release");
const made = (end: string): string => {
  const name = readdirSync(release).find((file) => file.endsWith(end));
  return name === undefined ? "" : join(release, name);
};

before(() => {
  run(process.execPath, ["tools/package/release.mjs", release], { cwd: projectRoot });
});
after(() => {
  rmSync(folder, { recursive: true, force: true });
});

test("the archive's server runs where there is no Node, and its sums are right", async () => {
  run("sha256sum", ["--check", "--quiet", "SHA256SUMS"], { cwd: release });
  run("tar", ["-xzf", made(`${process.arch}.tar.gz`)], { cwd: folder });
  const [name = ""] = readdirSync(folder).filter((each) => each.startsWith("quorate-"));
  const unpacked = join(folder, name);
  for (const file of ["README.md", "LICENSE", "NOTICE", "etcdctl", "etcdutl", "quorate"]) {
    assert.ok(readdirSync(unpacked).includes(file), file);
  }
  process.env["QUORATE_SERVER"] = join(unpacked, "etcd");
  // No `node` is in these folders but where a distribution put one; the archive's own goes first.
  const environment = { PATH: "/usr/bin:/bin", HOME: "/nonexistent" };
  await using server = await ServerProcess.start({ kind: "quorate", environment });
  const etcdctl = (...args: string[]): string =>
    run(join(unpacked, "etcdctl"), ["--endpoints", server.endpoint, ...patientFlags, ...args], {
      cwd: "/",
    });
  assert.equal(etcdctl("put", "a", "1"), "OK\n");
  assert.equal(etcdctl("get", "a"), "a\n1\n");
});

const isThere = (program: string): boolean => spawnSync(program, ["--version"]).status === 0;

test("the image starts as a user of its own that may write its data alone", async (t) => {
  const archive = made(".oci.tar");
  if (archive === "") return t.diagnostic("no image was made: apt-get download is missing here");
  if (!isThere("umoci") || process.getuid?.() !== 0) {
    return t.diagnostic("umoci is missing, or we are not root");
  }
  const layout = join(folder, "layout");
  mkdirSync(layout);
  run("tar", ["-xf", archive, "-C", layout], { cwd: folder });
  const manifest = readFileSync(join(projectRoot, "package.json"), "utf8");
  const { version } = JSON.parse(manifest) as { version: string };
  run("umoci", ["unpack", "--image", `${layout}:${version}`, "bundle"], { cwd: folder });
  configure(join(folder, "bundle/config.json"));
  const container = await start(join(folder, "bundle"), (why) => t.diagnostic(why));
  if (container === undefined) return;
  const { runner, name, child } = container;
  try {
    const inside = (...command: string[]): string =>
      run(runner, ["exec", name, ...command], { cwd: folder });
    assert.equal(inside("etcdctl", ...patientFlags, "put", "a", "1"), "OK\n");
    assert.match(inside("ls", "-ld", "/var/lib/etcd"), /^drwx------ .* etcd +etcd /);
    assert.throws(() => inside("sh", "-c", "echo > /opt/quorate/x"), /Permission denied/);
    const ended = new Promise((resolve) => child.once("exit", resolve));
    run(runner, ["kill", name, "TERM"], { cwd: folder });
    assert.equal(await ended, 0);
  } finally {
    spawnSync(runner, ["delete", "--force", name]);
  }
});

interface Container {
  readonly runner: string;
  readonly name: string;
  readonly child: ChildProcess;
}

/** By the first program that can make containers on this machine; not all know its control groups. */
async function start(bundle: string, tell: (why: string) => void): Promise<Container | undefined> {
  const name = `quorate-${process.pid}`;
  for (const runner of ["crun", "runc"].filter(isThere)) {
    const child = spawn(runner, ["run", name], { cwd: bundle });
    const log = await ready(child);
    if (log === undefined) return { runner, name, child };
    assert.ok(!log.includes('{"level"'), `the server did not start: ${log}`);
    tell(`${runner} makes no containers here: ${log.trim()}`);
  }
  tell("the image was unpacked and not started: it takes crun or runc");
  return undefined;
}

/** No terminal, and the image's own folder for data in place of a new volume. */
function configure(path: string): void {
  const config = JSON.parse(readFileSync(path, "utf8")) as {
    process: { terminal: boolean };
    mounts: { destination: string }[];
  };
  config.process.terminal = false;
  config.mounts = config.mounts.filter(({ destination }) => destination !== "/var/lib/etcd");
  writeFileSync(path, JSON.stringify(config));
}

/** Undefined when clients are served; else what was said before the end. */
function ready(child: ChildProcess): Promise<string | undefined> {
  return new Promise((resolve) => {
    let log = "";
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      log += text;
      if (log.includes("ready to serve client requests")) resolve(undefined);
    });
    child.once("close", () => resolve(log));
  });
}
