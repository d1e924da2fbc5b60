// Data directories that released versions wrote, in ../shared/released beside this clone: every later version
// opens them whole, and Go's etcd opens what ours has served. Nothing is written there.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { projectRoot } from "../peers/peers.ts";
import { etcdctl, run } from "./command.ts";
import { type Kind, ServerProcess } from "./server-process.ts";

const released = join(projectRoot, "../shared/released");
const formats = existsSync(released)
  ? readdirSync(released, { withFileTypes: true }).filter((entry) => entry.isDirectory())
  : [];

/** The servers that open a directory, one after the other. */
const owners: readonly Kind[] = ["quorate", "etcd", "quorate"];

/** Starts ours on a copy of that directory. */
const opened = (folder: string, name: string): Promise<ServerProcess> =>
  ServerProcess.start({
    kind: owners[0]!,
    flags: ["--name=r"],
    prepare: async ({ dataDirectory }) => {
      mkdirSync(dataDirectory, { mode: 0o700 });
      const archive = join(folder, `${name}.tar.gz`);
      const done = await run("tar", ["-xzf", archive, "-C", dataDirectory, "--strip-components=1"]);
      assert.equal(done.code, 0, done.stderr);
    },
  });

async function ctl(server: ServerProcess, ...args: string[]): Promise<string> {
  const done = await etcdctl(server.endpoint, args);
  assert.equal(done.code, 0, `${server.kind}, etcdctl ${args.join(" ")}: ${done.stderr}`);
  return done.stdout;
}

/** Lets each owner open it in turn. */
async function each(server: ServerProcess, look: () => Promise<void>): Promise<void> {
  await look();
  for (const next of owners.slice(1)) {
    await server.end("SIGTERM");
    await server.handOver(next);
    await look();
  }
}

/** Of HashKV's answer, as the client or the gateway tells it. */
const hashOf = (text: string): { hash: number; revision: number } => ({
  hash: Number(/"hash":(\d+)/.exec(text)?.[1]),
  revision: Number(/"hash_?[rR]evision":(\d+)/.exec(text)?.[1]),
});

/** From the keys on: what stands before them tells of the moment. Leases are too large for numbers. */
const keysOf = (text: string): string => text.trim().slice(text.indexOf('"kvs":'));

async function checkPlain(folder: string): Promise<void> {
  const textOf = (file: string): string => readFileSync(join(folder, `plain.${file}`), "utf8");
  const expected = textOf("expect");
  const wanted = hashOf(textOf("hashkv.json"));
  await using server = await opened(folder, "plain");
  await each(server, async () => {
    assert.equal(
      keysOf(await ctl(server, "get", "--prefix", "", "-w", "json")),
      keysOf(textOf("keys.json")),
    );
    const hash = await ctl(server, "endpoint", "hashkv", `--rev=${wanted.revision}`, "-w", "json");
    assert.deepEqual(hashOf(hash), wanted);
    // Where clients reach it is each start's own.
    const members = (await ctl(server, "member", "list")).replace(
      /127\.0\.0\.1:\d+, false/,
      "CLIENT",
    );
    assert.ok(expected.replace(/127\.0\.0\.1:\d+, false/, "CLIENT").includes(members), members);
    for (const args of [
      ["user", "get", "ann"],
      ["role", "get", "reader"],
      ["lease", "list"],
    ]) {
      const said = await ctl(server, ...args);
      assert.ok(expected.includes(said.trim()), `${server.kind}, ${args.join(" ")}: ${said}`);
    }
  });
}

async function checkAuth(folder: string): Promise<void> {
  const textOf = (file: string): string => readFileSync(join(folder, `auth.${file}`), "utf8");
  const [root = "", ann = ""] = textOf("users").split("\n");
  const wanted = hashOf(textOf("hashkv.json"));
  await using server = await opened(folder, "auth");
  await each(server, async () => {
    assert.equal(
      (await ctl(server, `--user=${ann}`, "get", "key/1")).trim(),
      textOf("expect").trim(),
    );
    const refused = await etcdctl(server.endpoint, [`--user=${ann}`, "get", "other/1"]);
    assert.match(refused.stderr, /permission denied/);
    assert.match((await etcdctl(server.endpoint, ["get", "key/1"])).stderr, /user name is empty/);
    const rev = `--rev=${wanted.revision}`;
    const hash = await ctl(server, `--user=${root}`, "endpoint", "hashkv", rev, "-w", "json");
    assert.deepEqual(hashOf(hash), wanted);
  });
}

test("what released versions wrote is opened whole by us, and by etcd after us", async (t) => {
  if (formats.length === 0) {
    t.diagnostic(`not run: skipped, because there is no ${released}`);
    return;
  }
  for (const { name } of formats) {
    const folder = join(released, name);
    await t.test(`${name}: keys, hash, user, role, lease and member`, () => checkPlain(folder));
    await t.test(`${name}: with auth on`, () => checkAuth(folder));
  }
});
