// quorate render and quorate run, with real files, processes and signals.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { chownSync, lstatSync, readdirSync, readFileSync, statSync } from "node:fs";
import { after, test } from "node:test";
import { connect } from "../../../src/client/index.ts";
import { backingKind, ServerProcess } from "../../e2e/server-process.ts";
import { waitMsMax } from "../../support/wait-limit.ts";
import { outputOf, refusalOf } from "../../support/quorate.ts";
import { recipe, Workspace } from "./render-workspace.ts";

const server = await ServerProcess.start({ kind: backingKind });
const etcd = connect({ endpoints: [server.endpoint], timeoutMs: waitMsMax });
after(async () => {
  await etcd[Symbol.asyncDispose]();
  await server.dispose();
});
await etcd.put("app/port", "80");

test("a new file is private, an equal one is untouched, and a link and a mode are kept", async () => {
  await using space = new Workspace(server.endpoint);
  const render = (): Promise<string> => outputOf(etcd, "render", "app/", "-o", space.path("a.env"));
  await space.run("ln -s real a.env");
  await render();
  const { mode, ino } = statSync(space.path("real"));
  assert.equal(mode & 0o777, 0o600);
  await render();
  assert.equal(statSync(space.path("real")).ino, ino);
  await space.run("echo PORT=81 > real; chmod 664 real");
  await render();
  assert.equal(space.read("real"), "PORT=80\n");
  assert.equal(statSync(space.path("real")).mode & 0o777, 0o664);
  assert.ok(lstatSync(space.path("a.env")).isSymbolicLink());
  for (const edit of ["true", "echo PORT=81 > real"]) {
    await space.run(`chmod 644 real; ${edit}`);
    await outputOf(etcd, "render", "app/", "-o", space.path("a.env"), "--mode=0600");
    assert.equal(statSync(space.path("real")).mode & 0o777, 0o600);
  }
});

test("a file keeps its owner", { skip: process.getuid?.() !== 0 && "needs root" }, async () => {
  await using space = new Workspace(server.endpoint);
  space.write("a.env", "");
  chownSync(space.path("a.env"), 123, 456);
  await outputOf(etcd, "render", "app/", "-o", space.path("a.env"));
  const { uid, gid, size } = statSync(space.path("a.env"));
  assert.deepEqual([uid, gid, size], [123, 456, 8]);
});

test("the format raw writes the bytes of the last key that exists", async () => {
  await using space = new Workspace(server.endpoint);
  const bytes = Buffer.from([0, 255, 10]);
  await etcd.put("blob", bytes);
  const flags = ["--format=raw", "--optional=none", "--mode=644", "-o", space.path("b")];
  await outputOf(etcd, "render", "app/port", "blob", "none", ...flags);
  assert.deepEqual(readFileSync(space.path("b")), bytes);
  assert.equal(statSync(space.path("b")).mode & 0o777, 0o644);
});

test("a check that fails or hangs keeps the old file, and leaves nothing behind", async () => {
  await using space = new Workspace(server.endpoint);
  space.write("a.env", "old");
  const render = "quorate render app/ -o a.env --reload 'touch reloaded' --check";
  assert.match(
    await space.run(`${render} 'grep 81 "$QUORATE_FILE"'`, 1),
    /check command exited with 1/,
  );
  assert.match(
    await space.run(`${render} 'sleep 600; true' --exec-timeout 50ms`, 1),
    /does not mention.*did not finish/s,
  );
  assert.deepEqual(readdirSync(space.directory), ["a.env"]);
  assert.equal(space.read("a.env"), "old");
  await space.run(`${render} 'sleep 0.1; grep 80 "$QUORATE_FILE"'`);
  assert.deepEqual(readdirSync(space.directory), ["a.env", "reloaded"]);
});

test("a reload that failed or was interrupted runs once at the next start", async () => {
  await using space = new Workspace(server.endpoint);
  const render = "exec quorate render app/ -o a.env --reload";
  const job = space.start(`${render} 'echo begun; exec sleep 600' --watch`);
  await job.prints(/begun/);
  job.child.kill("SIGTERM");
  assert.equal(await job.status, 0);
  assert.match(await space.run(`${render} false`, 1), /reload command exited with 1/);
  for (let run = 0; run < 2; run++) await space.run(`${render} 'cat a.env >> loaded'`);
  assert.equal(space.read("loaded"), "PORT=80\n");
});

test("mistakes at the start are errors that name their cause", async () => {
  await using space = new Workspace(server.endpoint);
  await etcd.put("folder/", "");
  for (const [line, message] of [
    ["render app/ none/ --format=env", /the prefix "none\/" is empty/],
    ["render folder/ --format=env", /the prefix "folder\/" is empty/],
    ["render app --format=env", /as in "app\/"/],
    ["render app/", /choose a --format/],
    ["render app/ --format=env --watch", /--watch needs --output/],
    ["render app/ --format=env --optional=x/", /--optional names "x\/"/],
    [`render app/ -o ${space.path("no/a.env")}`, /Create its directory/],
    [`render app/ --format=env -o ${space.directory}`, /not a regular file/],
    ["run app/ -- true", /specify which variables/],
    ["run none/ --allow=PORT -- true", /is empty/],
    ["run", /quorate serve/],
  ] as const)
    assert.match(await refusalOf(etcd, ...line.split(" ")), message);
  assert.match(await space.run("quorate render none/ -o a.env --watch", 1), /is empty/);
});

test("run sets only the allowed variables, and passes on input and the exit code", async () => {
  await using space = new Workspace(server.endpoint);
  await etcd.put("more/ld/preload", "x.so");
  const script = `sh -c 'cat; echo "[$PORT|$LD_PRELOAD|$APP_LD_PRELOAD]"; exit 7'`;
  const run = (flag: string): Promise<string> =>
    space.run(`echo input | PORT=1 quorate run app/ more/ ${flag} -- ${script}`, 7);
  const printed = await run("--allow PORT");
  assert.match(printed, /skipped "more\/ld\/preload"/);
  assert.match(printed, /input\n\[80\|\|\]/);
  assert.equal(await run("--env-prefix APP_"), "input\n[1||x.so]\n");
  assert.match(await space.run("quorate run app/ --allow PORT -- ./none", 127), /not found/);
  const login = "ETCDCTL_USER=app ETCDCTL_PASSWORD=hush quorate run app/ --allow PORT -- env";
  assert.doesNotMatch(await space.run(login), /ETCDCTL_USER|hush/);
});

test("run passes the largest variable that Linux allows, and names a larger one", async () => {
  const line = ["run", "large/", "--allow=A", "--", "/bin/sh", "-c", ":"];
  await etcd.put("large/a", "x".repeat(128 * 1024 - 3));
  await outputOf(etcd, ...line);
  await etcd.put("large/a", "x".repeat(128 * 1024 - 2));
  assert.match(await refusalOf(etcd, ...line), /"large\/a" is too large/);
});

const signals = ["SIGHUP", "SIGINT", "SIGQUIT", "SIGUSR1", "SIGUSR2"] as const;
const listener = `for (const name of ${JSON.stringify(signals)}) process.on(name, () => console.log(name));
setInterval(() => {}, 1000);
console.log("parent " + process.ppid + " ready");`;
const runListener = `exec quorate run app/ --allow PORT -- "${process.execPath}" listener.js`;

test("run passes on signals, and dies of the signal that stopped the program", async () => {
  await using space = new Workspace(server.endpoint);
  space.write("listener.js", listener);
  const job = space.start(runListener);
  await job.prints(/ready/);
  for (const signal of signals) {
    job.child.kill(signal);
    await job.prints(new RegExp(signal));
  }
  job.child.kill("SIGTERM");
  assert.equal(await job.status, "SIGTERM");
  assert.doesNotMatch(job.output(), /Debugger/);
});

const skip = spawnSync("script", ["--version"]).status !== 0 && "needs script of util-linux";

for (const redirection of ["", " </dev/null"])
  test(`Ctrl-C in a terminal reaches the program once${redirection}`, { skip }, async () => {
    await using space = new Workspace(server.endpoint);
    space.write("listener.js", listener);
    const job = space.start(`exec script -qec '${runListener}${redirection}' /dev/null`);
    await job.prints(/ready/);
    const pid = Number(/parent (\d+)/.exec(job.output())![1]);
    job.child.stdin.write("\x03");
    await job.prints(/SIGINT/);
    process.kill(pid, "SIGUSR2");
    await job.prints(/SIGUSR2/);
    process.kill(pid, "SIGTERM");
    await job.status;
    assert.equal(job.output().match(/SIGINT/g)?.length, 1);
  });

test("run closes a debugger that a signal opened while Node was starting", async () => {
  await using space = new Workspace(server.endpoint);
  space.write(
    "early.cjs",
    `const { url } = require("inspector");
    process.kill(process.pid, "SIGUSR1");
    while (!url());
    process.on("exit", () => console.log("debugger:", url()));`,
  );
  const options = "NODE_OPTIONS='--inspect-port=0 -r ./early.cjs'";
  assert.match(
    await space.run(`${options} quorate run app/ --allow PORT -- true`),
    /debugger: undefined/,
  );
});

for (const command of [
  "quorate run app/ --allow PORT",
  "quorate test-server",
  "etcdctl lock env",
]) {
  test(`the program of ${command} inherits variables of any name`, async () => {
    await using space = new Workspace(server.endpoint);
    const names = "a.b my-var 1st größe root node main program here link cpu field value".split(
      " ",
    );
    const value = "x=ü\n$y *\n";
    const variables = names.map((name) => `'${name}=${value}'`).join(" ");
    const program = `"${process.execPath}" -p 'JSON.stringify(process.env)' > env.json`;
    await space.run(
      `env ${variables} a.empty= a.large=$(printf %0120000d 0) ${command} -- ${program}`,
    );
    const found = JSON.parse(space.read("env.json")!) as Record<string, string>;
    for (const name of names) assert.equal(found[name], value, name);
    assert.deepEqual([found["a.empty"], found["a.large"]?.length], ["", 120_000]);
    assert.doesNotMatch(Object.keys(found).join(" "), /_qr_|QUORATE_(SAVED|SIGNALS)/);
  });
}

test("the check and reload commands inherit variables with common names", async () => {
  await using space = new Workspace(server.endpoint);
  const command = `'echo $root $node $QUORATE_SAVED_0 >> seen'`;
  await space.run(
    `root=r node=n quorate render app/ -o a.env --check ${command} --reload ${command}`,
  );
  assert.equal(space.read("seen"), "r n\nr n\n");
});

test("a file behind a descriptor is not replaced, and a loop of links is an error", async () => {
  await using space = new Workspace(server.endpoint);
  space.write("log", "before");
  const render = "quorate render app/ --format env -o";
  for (const output of ["/dev/stdout >> log", "/dev/fd/3 3>> log"])
    assert.match(await space.run(`${render} ${output}`, 1), /is a file descriptor/);
  assert.equal(space.read("log"), "before");
  assert.match(await space.run(`ln -s loop loop; ${render} loop`, 1), /ELOOP/);
});

test("a checker that goes by the extension can read its standard input", async () => {
  await using space = new Workspace(server.endpoint);
  const check = `'"${process.execPath}" --check < "$QUORATE_FILE"'`;
  await space.run(`quorate render app/port --format raw -o a.js --check ${check}`);
  assert.equal(space.read("a.js"), "80");
});

const lacksAcls =
  spawnSync("python3", ["-c", "from os import setxattr"]).status !== 0 && "needs Python on Linux";

test("a file keeps its ACL, or a warning says that it may not", { skip: lacksAcls }, async () => {
  await using space = new Workspace(server.endpoint);
  // user::rw-, user:1234:r--, group::---, mask::r--, other::---
  const acl =
    "0200000001000600ffffffff02000400d204000004000000ffffffff10000400ffffffff20000000ffffffff";
  const attribute = '"a.env", "system.posix_acl_access"';
  const python = (code: string): Promise<string> => space.run(`python3 -c 'import os; ${code}'`);
  space.write("a.env", "old");
  await python(`os.setxattr(${attribute}, bytes.fromhex("${acl}"))`);
  assert.doesNotMatch(await space.run("quorate render app/ -o a.env"), /warning/);
  assert.equal(space.read("a.env"), "PORT=80\n");
  assert.equal(await python(`print(os.getxattr(${attribute}).hex())`), `${acl}\n`);
  await space.run("echo old > a.env; ln -s /bin/false cp");
  assert.match(await space.run('PATH="$PWD:$PATH" quorate render app/ -o a.env'), /has an ACL/);
});

test("the manual's recipe applies NODE_OPTIONS to the program only", async () => {
  await using space = new Workspace(server.endpoint);
  await etcd.put("prod/port", "80");
  space.write("preload.cjs", 'console.log("preloaded")');
  space.write("app.js", "console.log(process.env.APP_PORT)");
  const script = `export NODE_OPTIONS='-r ./preload.cjs'; ${recipe("NODE_OPTIONS", "docs/reference/render.md")}`;
  assert.equal(await space.run(script), "preloaded\n80\n");
});
