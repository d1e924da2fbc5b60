// Files outside the data directory whose calls do not return, as on a dead NFS server. Opening a
// named pipe waits for a writer, and opening a file that somebody has leased waits for that lease.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { connect } from "../../src/client/index.ts";
import { until, untilTrue } from "../support/until.ts";
import { ServerProcess } from "./server-process.ts";

const skip = !existsSync("/proc/sys/fs/lease-break-time") && "needs Linux";
const folder = mkdtempSync(join(tmpdir(), "quorate-hung-"));
after(() => rmSync(folder, { recursive: true }));

/** Shorter than the 45 seconds after which the kernel breaks a lease. */
const timeoutMs = 30_000;

/** With a pool of one thread, a single hung call in it would stop the log's syncs. */
const start = (...flags: string[]): Promise<ServerProcess> =>
  ServerProcess.start({ kind: "quorate", flags, environment: { UV_THREADPOOL_SIZE: "1" } });

const logs = (server: ServerProcess, pattern: RegExp): Promise<true> =>
  until(`the member logs ${pattern}`, async () => pattern.test(server.log) || undefined);

async function write({ endpoint }: ServerProcess, key: string): Promise<void> {
  const etcd = connect({ endpoints: endpoint, timeoutMs });
  await etcd.put(key, "").finally(() => etcd.close());
}

/** Takes a read lease with F_SETLEASE, and reports when somebody waits for it. */
const leaseScript = `$| = 1; $SIG{IO} = sub { print "waits" };
  open(F, "<", $ARGV[0]) and fcntl(F, 1024, 0) or die $!; print "held"; sleep while 1`;

/** Replaces the file by one that nobody can open for writing, until the result is disposed of. */
async function leased(path: string): Promise<Disposable & { readonly waits: Promise<unknown> }> {
  writeFileSync(`${path}.new`, "");
  const holder = spawn("perl", ["-e", leaseScript, `${path}.new`]);
  await once(holder.stdout, "data");
  renameSync(`${path}.new`, path);
  return { waits: once(holder.stdout, "data"), [Symbol.dispose]: () => void holder.kill() };
}

test("a hung audit log stops no request, and gets its lines afterwards", { skip }, async () => {
  const path = join(folder, "audit.log");
  await using server = await start(`--quorate-audit-log=${path}`);
  const keys = ["first", "second", "third"];
  {
    using lease = await leased(path);
    await write(server, keys[0]!);
    await lease.waits;
    for (const key of keys.slice(1)) await write(server, key);
    assert.equal(readFileSync(path, "utf8"), "");
  }
  await server.end("SIGTERM");
  assert.deepEqual(readFileSync(path, "utf8").match(/(?<="key":")\w+/g), keys);
});

test("a member starts, serves and stops while its audit log hangs", { skip }, async () => {
  const path = join(folder, "hung-at-start.log");
  using _ = await leased(path);
  await using server = await start(`--quorate-audit-log=${path}`);
  await logs(server, /the audit log does not respond/);
  await write(server, "key");
  await server.end("SIGTERM");
  assert.match(server.log, /closed etcd server/);
});

test("hung files of settings stop no request, and are followed again", { skip }, async () => {
  const [limits, providers, keys] = ["limits", "providers", "keys"].map((name) =>
    join(folder, name),
  ) as [string, string, string];
  const listing = (issuer: string): string =>
    JSON.stringify({
      providers: [
        { issuer, audiences: ["a"], name: { claim: "sub", prefix: "ci/" }, keysFile: keys },
      ],
    });
  const replace = (path: string, make: (path: string) => unknown): void => {
    make(`${path}.new`);
    renameSync(`${path}.new`, path);
  };
  const makePipe = (path: string): unknown => execFileSync("mkfifo", [path]);
  writeFileSync(limits, "{}");
  writeFileSync(providers, listing("https://first.example"));
  makePipe(keys);
  await using server = await start(
    `--quorate-limits-file=${limits}`,
    `--quorate-auth-providers=${providers}`,
  );
  replace(limits, makePipe);
  await logs(server, /failed to get the keys.*keys does not respond/);
  await logs(server, /failed to reload limits.*limits does not respond/);
  await write(server, "key");

  // The files that hang do not hold up another one.
  replace(providers, (path) => writeFileSync(path, listing("https://second.example")));
  await logs(server, /applied the providers.*second\.example/);
  replace(providers, makePipe);
  await logs(server, /failed to reload the providers.*providers does not respond/);
  await write(server, "key");

  renameSync(limits, `${limits}.old`);
  writeFileSync(limits, "prefixes: { a/: { keys: 5 } }");
  writeFileSync(`${limits}.old`, "");
  await logs(server, /applied limits.*"prefixes":1/);
  await server.end("SIGTERM");
  assert.match(server.log, /closed etcd server/);
});

test("a scrape names a hung file that a start reads, and stops no request", { skip }, async () => {
  const providers = join(folder, "scraped-providers");
  const provider = {
    issuer: "https://a.example",
    audiences: ["a"],
    keysFile: join(folder, "none"),
  };
  const listing = JSON.stringify({
    providers: [{ ...provider, name: { claim: "sub", prefix: "ci/" } }],
  });
  writeFileSync(providers, listing);
  const flags = [`--quorate-auth-providers=${providers}`];
  await using server = await ServerProcess.start({ kind: "quorate", flags });
  const scrape = async (): Promise<string> =>
    (await fetch(`http://${server.endpoint}/metrics`)).text();
  execFileSync("mkfifo", [`${providers}.pipe`]);
  renameSync(`${providers}.pipe`, providers);
  // More scrapes than Node's pool has threads.
  for (let left = 6; left > 0; left--)
    assert.match(
      await scrape(),
      /flag="quorate-auth-providers",reason="the file does not respond"/,
    );
  await write(server, "key");

  renameSync(providers, `${providers}.old`);
  writeFileSync(providers, listing);
  writeFileSync(`${providers}.old`, "");
  await untilTrue("the file responds", async () =>
    /^quorate_rejected_files 0$/m.test(await scrape()),
  );
});
