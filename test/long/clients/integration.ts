// Runs those of etcd's integration tests (go.etcd.io/etcd/tests/v3) that use the network. They normally
// start servers in process. Our package `integration/` replaces that framework and starts any executable.
// It skips tests that access a server's memory, and says why.
import { chmodSync, cpSync, globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { instrumentedEtcd } from "../etcd-suites/instrumented-etcd.ts";
import { executable, type Kind } from "../../e2e/server-process.ts";
import { done, type Outcomes, program, type Suite, tailOf } from "./suite.ts";

const version = "v3.7.4";
const testsModule = "go.etcd.io/etcd/tests/v3";
const framework = "framework/integration";
const minutesMax = 2;

/** What their files import, and what stands for it here; the first that fits counts. */
const imports: readonly (readonly [theirs: string, ours: string])[] = [
  [`"${testsModule}/${framework}"`, `"others/${framework}"`],
  [`"${testsModule}/integration`, '"others/integration'],
  ['"go.etcd.io/gofail/runtime"', `"others/${framework}/gofail"`],
];

/** The registry does not have its module, go.etcd.io/etcd/cache/v3, at this version. */
const leftOut = "integration/cache_test.go";

/** Packages of tests, by the last word of a suite's name. */
const parts: Readonly<Record<string, string>> = {
  client: "integration/clientv3",
  concurrency: "integration/clientv3/concurrency",
  connectivity: "integration/clientv3/connectivity",
  examples: "integration/clientv3/examples",
  lease: "integration/clientv3/lease",
  naming: "integration/clientv3/naming",
  recipes: "integration/clientv3/experimental/recipes",
  server: "integration",
  watch: "integration/clientv3/watch",
};

const withoutQuorum = "a process serves clients only when it has found a leader";
const holdsAll = "its failpoint holds up every call, those of the package in between too";
/** Tests that cannot pass against a separate process. */
const notForProcesses: ReadonlyMap<string, string> = new Map([
  ["TestBalancerUnderServerStopInflightSerializableGetOnRestart", withoutQuorum],
  ["TestConcurrentMoveLeader", holdsAll],
  ["TestConcurrentRemoveMember", holdsAll],
  ["TestDetectKvOrderViolation", withoutQuorum],
  ["TestDetectTxnOrderViolation", withoutQuorum],
  ["TestUnresolvableOrderViolation", withoutQuorum],
]);

const inPieces = "history comes in responses of at most 64 KiB";
const chosen: ReadonlyMap<string, string> = new Map([
  ["TestDropReadUnderNetworkPartition", "the read is answered with the help of the new leader"],
  ["TestWatchFragmentDisable", inPieces],
  ["TestWatchFragmentDisableWithGRPCLimit", inPieces],
  ["TestWatchFragmentEnable", inPieces],
  ["TestWatchFragmentEnableWithGRPCLimit", inPieces],
  ["TestV3RangeStreamWriteBetweenChunks", "no failpoint lies between a stream's chunks"],
  ["TestV3WatchProgressWaitsForSync", "a response's revision is the last one covered"],
  [
    "TestWatchResumeAfterDisconnect",
    "skipped by itself: history came before the connection was cut",
  ],
]);

const go = (folder: string, ...args: string[]): Promise<string> =>
  done("go", args, { directory: folder, environment: { GOFLAGS: "-mod=mod" } });

/** Copies their sources, and replaces their framework with ours. */
function stage(sources: string, folder: string): void {
  for (const name of ["integration", "fixtures", framework]) {
    const target = join(folder, name);
    rmSync(target, { recursive: true, force: true });
    const from =
      name === framework ? join(import.meta.dirname, "integration") : join(sources, name);
    cpSync(from, target, { recursive: true });
  }
  rmSync(join(folder, leftOut));
  cpSync(join(sources, framework, "bridge.go"), join(folder, framework, "bridge.go"));
  for (const name of globSync("integration/**", { cwd: folder, withFileTypes: true })) {
    const file = join(name.parentPath, name.name);
    // The module cache is read-only, and so is what is copied from it.
    chmodSync(file, name.isDirectory() ? 0o755 : 0o644);
    if (!file.endsWith(".go")) continue;
    const text = readFileSync(file, "utf8");
    const changed = imports.reduce((all, [theirs, ours]) => all.replaceAll(theirs, ours), text);
    writeFileSync(file, changed);
  }
}

async function fetch(folder: string, path: string): Promise<void> {
  writeFileSync(join(folder, "go.mod"), "module others\n\ngo 1.26.0\n");
  await go(folder, "get", "-t", `${testsModule}/${parts["client"]}@${version}`);
  stage((await go(folder, "list", "-m", "-f={{.Dir}}", testsModule)).trim(), folder);
  await go(folder, "test", "-c", "-o", join(folder, "suite"), `./${path}`);
}

/** Runs each test in its own process, so that a panic fails only that test. */
async function run(kind: Kind, folder: string, path: string): Promise<Outcomes> {
  const suite = join(folder, "suite");
  const directory = join(folder, path);
  const environment = {
    SERVER: executable(kind),
    SERVER_WITH_FAILPOINTS: kind === "etcd" ? instrumentedEtcd("ours") : executable(kind),
  };
  const listed = await done(suite, ["-test.list=^(Test|Example)"], { directory });
  const found = new Map<string, string>();
  for (const test of listed.trim().split("\n")) {
    const reason = notForProcesses.get(test);
    if (reason !== undefined) {
      console.log(`${test}: left out: ${reason}`);
      continue;
    }
    const { stdout } = await program(suite, ["-test.v", `-test.run=^${test}$`], {
      directory,
      environment,
      waitMillisecondsMax: minutesMax * 60_000,
    });
    const [, word = "no end"] =
      new RegExp(`^--- (PASS|FAIL|SKIP): ${test} `, "m").exec(stdout) ?? [];
    if (word !== "PASS" && word !== "SKIP" && !chosen.has(test)) console.log(tailOf(stdout));
    found.set(test, word === "PASS" ? "pass" : word.toLowerCase());
  }
  return found;
}

export const integrationSuites: readonly Suite[] = Object.entries(parts).map(([name, path]) => ({
  language: "go",
  name: `integration ${name} ${version}`,
  tools: ["go"],
  chosen,
  fetch: (folder) => fetch(folder, path),
  run: (kind, folder) => run(kind, folder, path),
}));
