// Runs every command of the README and the user pages, and compares its output with the page. Each page
// has its own network namespace, so that it can use etcd's ports.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { waitMsMax } from "../wait-limit.ts";
import { projectRoot } from "../project-root.ts";
import { type Block, blocksOf, isShown, scriptOf, userPages } from "./shell-page.ts";

const alone = ["--net", "--pid", "--fork", "--kill-child", "--mount-proc", "--", "bash", "-c"];
/** Keeps outgoing connections off the ports that the pages' members listen on, such as 42380. */
const highPorts = "echo 50000 60999 > /proc/sys/net/ipv4/ip_local_port_range";
/** A page's commands run as root, so they see the system's folders read-only. */
const readOnlySystem = ["/etc", "/usr", "/opt", "/var"]
  .filter((folder) => existsSync(folder) && !tmpdir().startsWith(folder))
  .map(
    (folder) => `mount --rbind ${folder} ${folder} && mount -o remount,bind,ro ${folder} || exit`,
  )
  .join("; ");
/** A server may take its time to start where others use the processor. */
const waitLimit = { ETCDCTL_DIAL_TIMEOUT: "60s", ETCDCTL_COMMAND_TIMEOUT: "60s" };

interface Ran {
  readonly status: string;
  readonly printed: string;
  readonly complained: string;
}

/** Runs a page's blocks in an empty folder, and returns the output of each. */
function run(blocks: readonly Block[]): Ran[] {
  const home = mkdtempSync(join(tmpdir(), "quorate-page-"));
  const results = mkdtempSync(join(tmpdir(), "quorate-page-results-"));
  const read = (name: string): string => {
    try {
      return readFileSync(join(results, name), "utf8");
    } catch {
      return "";
    }
  };
  try {
    // Programs of the page import the package as built in dist/.
    mkdirSync(join(home, "node_modules"));
    symlinkSync(projectRoot, join(home, "node_modules/quorate"));
    const script =
      `ip link set lo up; ${highPorts}; ${readOnlySystem}; cd '${home}'\n` +
      scriptOf(blocks, results);
    const done = spawnSync("unshare", [...alone, script], {
      encoding: "utf8",
      timeout: 2 * waitMsMax,
      // With SIGTERM the servers would live on.
      killSignal: "SIGKILL",
      env: { HOME: home, PATH: `${projectRoot}/bin:${process.env["PATH"] ?? ""}`, ...waitLimit },
    });
    // A page that hangs shows what its blocks and servers have said.
    const said = (): string =>
      globSync([`${results}/*`, `${home}/*.log`])
        .map((file) => `${file}: ${readFileSync(file, "utf8").slice(-1500)}`)
        .join("\n");
    if (done.error !== undefined) assert.fail(`${done.error.message}\n${said()}`);
    return blocks.map((_, at) => ({
      status: read(`${at}.status`).trim(),
      printed: read(`${at}`),
      complained: read(`${at}.err`),
    }));
  } finally {
    rmSync(home, { recursive: true, force: true });
    rmSync(results, { recursive: true, force: true });
  }
}

const hasNamespaces = spawnSync("unshare", [...alone, "ip link set lo up"]).status === 0;
const skip = !hasNamespaces && "a network namespace needs root and iproute2";

for (const page of userPages()) {
  const blocks = blocksOf(page);
  if (blocks.length === 0) continue;
  test(`the commands of ${page} do what it says`, { skip }, () => {
    for (const [at, { status, printed, complained }] of run(blocks).entries()) {
      const { line, prints } = blocks[at]!;
      const place = `${page}:${line}`;
      assert.equal(status, "0", `${place} ends with ${status}: ${printed}${complained}`);
      if (prints === undefined) continue;
      assert.ok(isShown(prints, printed), `${place} prints:\n${printed}${complained}`);
    }
  });
}

test("a page's commands cannot change the system", { skip }, () => {
  const [ran] = run([
    { line: 1, commands: "[ -w /etc ] || [ -w /usr/local ] || echo read-only", prints: undefined },
  ]);
  assert.equal(ran?.printed, "read-only\n");
});

test("what a page shows may leave parts out, and nothing else", () => {
  assert.ok(isShown("a … c\n", "a b b c  \n"));
  assert.ok(!isShown("a … c", "a b d"));
  assert.ok(!isShown("a.c", "abc"));
});
