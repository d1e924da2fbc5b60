import assert from "node:assert/strict";
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { DiskError, type LogFields, silentLog } from "../../../io/host/index.ts";
import { nodeDisk } from "../../../io/host/node/index.ts";
import { configFrom, parseFlags } from "../../config/index.ts";
import { makeDirectories } from "../../start/index.ts";
import { logDirectory, withFallbackDirectory } from "./data-directory.ts";

function folderOf(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-directory-"));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

function recordingLog(): {
  readonly lines: (readonly [string, LogFields])[];
  readonly log: typeof silentLog;
} {
  const lines: (readonly [string, LogFields])[] = [];
  const keep = (message: string, fields: LogFields = {}): void =>
    void lines.push([message, fields]);
  return { lines, log: { ...silentLog, info: keep, warn: keep, error: keep } };
}

test("a directory that cannot be listed is not taken for an empty one", (t) => {
  const path = join(folderOf(t), "data");
  writeFileSync(path, "");
  const { lines, log } = recordingLog();
  assert.throws(() => logDirectory(path, nodeDisk, log), {
    message: `open ${path}: not a directory`,
  });
  assert.deepEqual(
    lines.map(([message]) => message),
    ["failed to list data directory"],
  );
});

test("the data directory's parents need not be readable or syncable", (t) => {
  const above = join(folderOf(t), "above");
  mkdirSync(above);
  const nobody = 65534;
  const isRoot = process.getuid?.() === 0;
  if (isRoot) {
    chmodSync(join(above, ".."), 0o711);
    chownSync(above, nobody, nobody);
  }
  chmodSync(above, 0o311);
  if (isRoot) process.seteuid!(nobody);
  try {
    makeDirectories(join(above, "new/data"), nodeDisk, silentLog);
  } finally {
    if (isRoot) process.seteuid!(0);
    chmodSync(above, 0o700);
  }
  assert.ok(existsSync(join(above, "new/data/member/snap")));
});

test("a member at the top of the volume is used, and a second one in NAME.etcd is reported", (t) => {
  const directory = folderOf(t);
  const dataDirectory = join(directory, "default.etcd");
  const { lines, log } = recordingLog();
  const chosen = (...flags: string[]): string[] =>
    [false, true].map((hasConfigFile) => {
      const config = { ...configFrom(parseFlags(flags, {})), dataDirectory };
      return withFallbackDirectory(config, { directory, hasConfigFile }, nodeDisk, log)
        .dataDirectory;
    });
  assert.deepEqual(chosen(), [dataDirectory, dataDirectory]);
  mkdirSync(join(directory, "member"));
  assert.deepEqual(chosen(), [directory, directory]);
  assert.deepEqual(chosen("--data-dir", dataDirectory), [dataDirectory, dataDirectory]);
  assert.equal(lines.length, 0);
  mkdirSync(join(dataDirectory, "member"), { recursive: true });
  assert.deepEqual(chosen(), [directory, dataDirectory]);
  assert.deepEqual(
    lines.map(([, fields]) => fields["unused-data-dir"]),
    [dataDirectory, directory],
  );
});

test("in the image, Bitnami's volume is used unless a directory of ours holds a member", () => {
  const chosen = (folders: string[], directory = "/var/lib/etcd"): unknown[] => {
    const disk = {
      ...nodeDisk,
      stat: (path: string) => nodeDisk.stat(folders.includes(path) ? "/" : "/missing"),
    };
    const given = configFrom(parseFlags([], {}));
    const config = withFallbackDirectory(
      given,
      { directory, hasConfigFile: false },
      disk,
      silentLog,
    );
    return [config.dataDirectory, config.settings.get("unused-data-dir")];
  };
  const [volume, bitnami] = ["/bitnami/etcd", "/bitnami/etcd/data"];
  const [theirs, served] = [join(bitnami, "member"), join("default.etcd", "member")];
  assert.deepEqual(chosen([volume, theirs]), [bitnami, undefined]);
  assert.deepEqual(chosen([volume]), [bitnami, undefined]);
  assert.deepEqual(chosen([volume, served]), ["default.etcd", undefined]);
  assert.deepEqual(chosen([volume, theirs, served]), ["default.etcd", bitnami]);
  assert.deepEqual(chosen([volume, theirs], ""), ["default.etcd", undefined]);
});

test("a given directory is not bootstrapped while Bitnami's has a member, and stays in use once it has one", (t) => {
  const root = folderOf(t);
  let isDenied = false;
  const stat: typeof nodeDisk.stat = (path) => {
    if (isDenied && path.includes("bitnami")) throw new DiskError("stat", path, "EACCES");
    return nodeDisk.stat(join(root, path));
  };
  const unusedWith = (given: string): string | undefined => {
    const config = configFrom(parseFlags([], { ETCD_DATA_DIR: given }));
    const image = { directory: "/var/lib/etcd", hasConfigFile: false };
    const chosen = withFallbackDirectory(config, image, { ...nodeDisk, stat }, silentLog);
    assert.equal(chosen.dataDirectory, config.dataDirectory);
    return chosen.settings.get("unused-data-dir");
  };
  const bitnami = "/bitnami/etcd/data";
  mkdirSync(join(root, bitnami), { recursive: true });
  assert.equal(unusedWith("/etcd_data"), undefined);
  mkdirSync(join(root, bitnami, "member"));
  assert.throws(
    () => unusedWith("/etcd_data"),
    /etcd_data contains no member, but .bitnami.etcd.data contains one/,
  );
  symlinkSync(join(root, bitnami), join(root, "same"));
  for (const same of [`${bitnami}/`, "/same"]) assert.equal(unusedWith(same), undefined);
  mkdirSync(join(root, "etcd_data/member"), { recursive: true });
  assert.equal(unusedWith("/etcd_data"), bitnami);
  isDenied = true;
  assert.equal(unusedWith("/etcd_data"), bitnami);
  assert.throws(() => unusedWith("/new"), /may contain one/);
});
