// Records what a release's programs store: data directories, backups, the exports, a renderer's files and a setup.
// test/released/README.md describes the files.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { nodeDisk } from "../../src/io/host/node/index.ts";
import { LogEnd } from "../../src/server/extensions/healing/log-end.ts";
import { longTimeouts, run } from "../../test/e2e/command.ts";
import { freePorts, type ServerProcess } from "../../test/e2e/server-process.ts";
import { untilTrue } from "../../test/support/until.ts";
import { output, packFolder, startInstalled, tarFlags } from "./installed.ts";
import { recordApplications } from "./record-applications.ts";
import { recordAuthors } from "./record-authors.ts";
import { recordEnvironments } from "./record-environments.ts";
import { recordLosses } from "./record-losses.ts";
import { recordPipeline } from "./record-pipeline.ts";
import { recordRenderer } from "./record-renderer.ts";
import { recordRequests } from "./record-requests.ts";
import { recordRollout } from "./record-rollout.ts";
import { recordSecrets } from "./record-secrets.ts";
import { recordSetup } from "./record-setup.ts";
import { recordSignOn } from "./record-sign-on.ts";

interface Folders {
  /** The release's package. */
  readonly installed: string;
  /** The fixtures of the release before. */
  readonly previous: string;
  readonly folder: string;
  readonly scratch: string;
}

/** The first two are inputs. Only a repair in a cluster writes the third. */
const carriedOver = ["backup.key", "limits.yaml", "repairs"];
/** Times are printed in seconds, and a backup dates a change to within its interval. */
const gapMs = 2500;

/** The release's commands, pointed at one member and its backups. */
function commandsFor({ installed, folder, scratch }: Folders, { endpoint }: ServerProcess) {
  const quorate = join(installed, "bin/quorate");
  const at = [`--endpoints=${endpoint}`, ...longTimeouts];
  const storeFlags = (name: string): string[] => [
    `--dir=${join(scratch, "stores", name)}`,
    ...(name === "encrypted" || name === "saved"
      ? [`--encryption-key-file=${join(folder, "backup.key")}`]
      : []),
  ];
  return {
    storeFlags,
    ctl: (...args: string[]) => output(join(installed, "bin/etcdctl"), [...at, ...args]),
    quorate: (...args: string[]) => output(quorate, [...args, ...at]),
    /** Runs `quorate backup` for two stores beside the member's own. */
    startBackups(): AsyncDisposable {
      const children = [
        [...storeFlags("compressed"), "--snapshot-retention=7", "--retention-age=30d"],
        [...storeFlags("plain"), "--compression=none"],
      ].map((flags) => spawn(quorate, ["backup", ...flags, ...at], { stdio: "ignore" }));
      const ended = Promise.all(children.map((child) => once(child, "close")));
      return {
        async [Symbol.asyncDispose]() {
          for (const child of children) child.kill();
          await ended;
        },
      };
    },
    async backupsReach(revision: number): Promise<void> {
      for (const name of ["encrypted", "compressed", "plain"]) {
        const args = ["backup", "verify", `--at=${revision}`, ...storeFlags(name)];
        await untilTrue(
          `the store "${name}" has revision ${revision}`,
          async () => (await run(quorate, args)).code === 0,
        );
      }
    },
  };
}

type Commands = ReturnType<typeof commandsFor>;
type Save = (file: string, text: string) => void;
const allKeys = ["get", "--prefix", "", "-w", "json"];

/** Writes revisions 2 to 26, with a time between 20 and 21, and compacts at 10. */
async function writeHistory(
  commands: Commands,
  save: Save,
  { endpoint }: ServerProcess,
): Promise<void> {
  const { ctl } = commands;
  await using _backups = commands.startBackups();
  await commands.backupsReach(1);
  for (let at = 0; at < 19; at++) ctl("put", `key/${at % 9}`, `值-${at}`);
  save("at-20.keys.json", ctl(...allKeys));
  await commands.backupsReach(20);
  await pause(gapMs);
  save("at-20.time", `${new Date().toISOString().replace(/\.\d+/, "")}\n`);
  await pause(gapMs);
  ctl("put", "full/1", "a");
  ctl("put", "full/2", "b");
  const body = JSON.stringify({ key: btoa("binary"), value: btoa("\xff\x00\x01") });
  assert.ok((await fetch(`http://${endpoint}/v3/kv/put`, { method: "POST", body })).ok);
  ctl("put", "lines", 'a,"b"\n=c');
  ctl("del", "key/5");
  ctl("user", "add", "ann:pw");
  ctl("role", "add", "reader");
  ctl("role", "grant-permission", "reader", "--prefix", "read", "key/");
  ctl("user", "grant-role", "ann", "reader");
  const lease = ctl("lease", "grant", "1000000000").split(" ")[1]!;
  ctl("put", "leased", "x", `--lease=${lease}`);
  await commands.backupsReach(26);
  ctl("compact", "10", "--physical");
}

export async function recordData(folders: Folders): Promise<void> {
  const { installed, previous, folder, scratch } = folders;
  const save: Save = (file, text) => writeFileSync(join(folder, file), text);
  for (const file of carriedOver) copyFileSync(join(previous, file), join(folder, file));
  // A member keeps `ahead` only for moments after a snapshot from Go's etcd, so the release's sources write it.
  new LogEnd({ disk: nodeDisk, directory: folder }).excuse(15);
  const stores = join(scratch, "stores");
  mkdirSync(stores);
  await using server = await startInstalled(installed, await freePorts(2), [
    "--quorate-autopilot",
    `--quorate-limits-file=${join(folder, "limits.yaml")}`,
    `--quorate-backup-dir=${join(stores, "encrypted")}`,
    `--quorate-backup-encryption-key-file=${join(folder, "backup.key")}`,
  ]);
  const commands = commandsFor(folders, server);
  const { ctl, quorate } = commands;
  await writeHistory(commands, save, server);
  await server.end("SIGTERM");
  await server.restart();
  {
    await using _backups = commands.startBackups();
    ctl("put", "key/1", "值-20");
    await commands.backupsReach(27);
  }
  quorate("backup", "save", "--snapshot-retention=0", ...commands.storeFlags("saved"));
  save("last.keys.json", ctl(...allKeys));
  save(
    "access.txt",
    ctl("user", "get", "ann") + ctl("role", "get", "reader") + ctl("lease", "list"),
  );
  save("key-1.history", quorate("history", "key/1", "--show-secrets"));
  for (const format of ["csv", "ndjson", "yaml"])
    save(`export.${format}`, quorate("export", `--format=${format}`, "--skip-leased=false"));
  await server.end("SIGTERM");
  const database = join(server.dataDirectory, "member/snap/db");
  cpSync(server.dataDirectory, join(scratch, "piloted"), { recursive: true });
  save("hashkv.json", output(join(installed, "bin/etcdutl"), ["hashkv", database, "-w", "json"]));
  packFolder(join(scratch, "piloted"), join(folder, "piloted.tar.gz"));
  output(
    "tar",
    [...tarFlags, join(folder, "backups.tar.gz"), "encrypted", "compressed", "plain", "saved"],
    stores,
  );
  await recordAuthors(folders);
  await recordRequests(folders);
  await recordApplications(folders);
  await recordEnvironments(folders);
  await recordRenderer(folders);
  await recordPipeline(folders);
  await recordSecrets(folders);
  await recordRollout(folders);
  await recordSignOn(folders);
  await recordLosses(folders);
  await recordSetup(folders);
}
