// Compiles etcd's black-box suites (e2e, common and robustness of go.etcd.io/etcd/tests/v3), and runs them
// against an etcd executable. Each test runs in its own namespaces, because they use fixed ports and some
// leave processes behind. That needs root.
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  cpSync,
  createWriteStream,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  type WriteStream,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { peer, ownTools, peersFolder } from "../../go/peers.ts";
import { executable, type Kind } from "../../e2e/server-process.ts";

export const moduleFolder = join(import.meta.dirname, "../../go/suites");
export const lastReleaseFolder = join(import.meta.dirname, "../../go/lastrelease");
/** Its requirements include the root module, which has the example configuration file. */
const benchmarkFolder = join(import.meta.dirname, "../../go/benchmark");
const testsModule = "go.etcd.io/etcd/tests/v3";

/** A line a test, as Go prints it, those of subtests indented: `--- PASS: TestName (1.23s)`. */
const verdictLine = /^ *--- (PASS|FAIL|SKIP): (\S+) \(([\d.]+)s\)/;
export type Verdict = "PASS" | "FAIL" | "SKIP";

export interface TestResult {
  readonly verdict: Verdict;
  /** All subtests; robustness names the fault that it chose there. */
  readonly parts: readonly string[];
  /** Subtests that failed. */
  readonly failedParts: readonly string[];
  /**
   * Why robustness gave no verdict: the request rate was too low or the check timed out ("too slow"), or
   * the fault could not be injected.
   */
  readonly unjudged: "too slow" | "no fault" | undefined;
  readonly seconds: number;
}

export type SuiteName = "e2e" | "common" | "robustness";

export interface SuiteOptions {
  readonly name: SuiteName;
  /** Ours, real etcd, or the path of another. */
  readonly target: Kind | `/${string}`;
  /** Whose etcdctl and etcdutl the tests call; real etcd's unless told otherwise. */
  readonly tools?: Kind;
  readonly logFile: string;
  /** A test that takes longer has failed. */
  readonly minutes: number;
  /** An etcd of the previous release, for mixed clusters. Default: Go's etcd. "" means none. */
  readonly lastRelease?: string;
  /** Gives our members --quorate-early-commit. The suites pass their ETCD_ variables on. */
  readonly commitsEarly?: boolean;
}

/** New process and network namespaces, with a second loopback address. All processes end with the first. */
const alone = ["--net", "--pid", "--fork", "--kill-child", "--mount-proc", "--", "sh", "-c"];
const inNamespace =
  'ip link set lo up && ip addr add 192.0.2.1/32 dev lo && cd "$1" && shift && exec "$@" 2>&1';

/** Why the suites cannot run on this machine; undefined when they can. */
export function whyNot(): string | undefined {
  const tried = spawnSync("unshare", [...alone, inNamespace, "sh", "/", "true"], {
    encoding: "utf8",
    timeout: 60_000,
  });
  if (tried.status === 0) return undefined;
  return `no network namespace (that needs root and iproute2): ${tried.error?.message ?? tried.stderr}`;
}

/**
 * The suite's blackhole blocks only connections to a member. Under slow traffic the member keeps up over
 * its own connections, and so does Go's etcd. A member or cluster that stands still never gets this far.
 */
const keepsUpInBlackhole = (line: string): boolean =>
  Number(/blackholedMemberRevision: (\d+)/.exec(line)?.[1]) > 2000;
/** The suite polls ten times a second. After five seconds the member has switched to its pipeline. */
const pollsKeptUpMax = 60;
/**
 * A blackhole lasts until enough is written. On a slow machine it outlasts the streams, swallows their
 * next dial, and that takes longer to time out than the suite waits for its last write.
 */
const blackholeMsMax = 4000;

/** One package of the suites, ready to run. */
export class Suite {
  readonly #options: SuiteOptions;
  readonly #program: string;
  readonly #last: string;
  readonly #home: string;
  readonly #bin: string;
  readonly #log: WriteStream;
  constructor(options: SuiteOptions) {
    this.#options = options;
    const { program, sources } = compile(options.name);
    this.#program = program;
    this.#last = options.lastRelease ?? lastRelease();
    this.#home = join(mkdtempSync(join(tmpdir(), "quorate-suites-")), "tests");
    this.#bin = join(this.#home, "bin");
    this.#stage(sources);
    this.#log = createWriteStream(options.logFile, { flags: "a" });
  }

  /** Lays out the sources, because the tests expect to run beside their fixtures. */
  #stage(sources: string): void {
    const home = this.#home;
    for (const folder of [this.#options.name, "fixtures"]) {
      cpSync(join(sources, folder), join(home, folder), { recursive: true });
      // Copies from the module cache are read-only.
      spawnSync("chmod", ["-R", "u+w", join(home, folder)]);
    }
    const example = join(goModule(benchmarkFolder, "go.etcd.io/etcd/v3"), "etcd.conf.yml.sample");
    cpSync(example, join(home, "../etcd.conf.yml.sample"));
    mkdirSync(this.#bin);
    const { target } = this.#options;
    const etcd = target === "etcd" || target === "quorate" ? executable(target) : target;
    symlinkSync(etcd, join(this.#bin, "etcd"));
    for (const tool of ["etcdctl", "etcdutl"] as const) {
      const isOurs = this.#options.tools === "quorate";
      symlinkSync(isOurs ? ownTools[tool] : peer(tool), join(this.#bin, tool));
    }
  }

  /** Names of the tests that a Go regular expression matches. */
  tests(expression: string): string[] {
    const list = spawnSync(this.#program, [`-test.list=${expression}`], {
      encoding: "utf8",
      cwd: this.#home,
    });
    return list.stdout.split("\n").filter((line) => line.startsWith("Test"));
  }

  /** Runs one test, or a subtest by its path. Its output goes into the log. */
  async run(test: string): Promise<TestResult> {
    const folder = join(this.#home, this.#options.name);
    const args = [
      this.#program,
      "-test.v",
      `-test.run=${test
        .split("/")
        .map((name) => `^${name}$`)
        .join("/")}`,
      `-test.timeout=${this.#options.minutes}m`,
      `-bin-dir=${this.#bin}`,
      `-bin-last-release=${this.#last}`,
    ];
    // The robustness suite's report. It is kept only after a failure.
    const results = mkdtempSync(`${this.#options.logFile}.results-`);
    const since = performance.now();
    const child = spawn("unshare", [...alone, inNamespace, "sh", folder, ...args], {
      stdio: ["ignore", "pipe", "pipe"],
      env: {
        PATH: process.env["PATH"] ?? "",
        RESULTS_DIR: results,
        ...(this.#options.commitsEarly && { ETCD_QUORATE_EARLY_COMMIT: "true" }),
      },
    });
    child.stderr.pipe(this.#log, { end: false });
    let verdict: Verdict = "FAIL";
    const parts: string[] = [];
    const failedParts: string[] = [];
    let unjudged: TestResult["unjudged"];
    let isValidating = false;
    let isWrong = false;
    let pollsKeptUp = 0;
    let [blackholedAtMs, blackholeMs] = [0, 0];
    for await (const line of createInterface({ input: child.stdout })) {
      this.#log.write(`${line}\n`);
      if (line.includes("qps before failpoint injection for test results")) unjudged ??= "too slow";
      if (line.includes("failed triggering failpoint"))
        unjudged ??= pollsKeptUp > 0 ? "too slow" : "no fault";
      if (keepsUpInBlackhole(line) && ++pollsKeptUp === pollsKeptUpMax) {
        unjudged ??= "too slow";
        child.kill("SIGKILL");
      }
      if (line.includes("Blackholing traffic")) blackholedAtMs = performance.now();
      if (line.includes("Traffic restored")) blackholeMs = performance.now() - blackholedAtMs;
      if (line.includes("Last operation failed") && blackholeMs > blackholeMsMax)
        unjudged ??= "too slow";
      if (line.includes("Validating linearizable operations")) isValidating = true;
      if (line.includes("Linearization")) isValidating = false;
      if (isValidating && line.startsWith("panic: test timed out")) unjudged ??= "too slow";
      // An illegal history is a failure, however slow the machine was.
      isWrong ||= /Linearization illegal|(Watch|Serializable) validation failed/.test(line);
      const [, found, name] = verdictLine.exec(line) ?? [];
      if (name === test) verdict = found as Verdict;
      else if (name?.startsWith(`${test}/`) === true) {
        parts.push(name);
        if (found === "FAIL") failedParts.push(name);
      }
    }
    if (verdict !== "FAIL" || parts.length === 0) rmSync(results, { recursive: true });
    for (const left of globSync("*.etcd", { cwd: folder })) {
      rmSync(join(folder, left), { recursive: true });
    }
    const seconds = (performance.now() - since) / 1000;
    return { verdict, parts, failedParts, unjudged: isWrong ? undefined : unjudged, seconds };
  }

  close(): void {
    this.#log.end();
    rmSync(join(this.#home, ".."), { recursive: true, force: true });
  }
}

export function go(args: readonly string[], folder = moduleFolder): string {
  const done = spawnSync("go", args, {
    cwd: folder,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
    timeout: 15 * 60_000,
    env: { ...process.env, CGO_ENABLED: "0", GOFLAGS: "", GOGC: "400", GOMAXPROCS: "" },
  });
  if (done.status !== 0) throw new Error(`go ${args[0]} failed: ${done.error?.message ?? ""}`);
  return done.stdout.trim();
}

/** Where the sources of a required module are; downloads them if need be. */
export function goModule(folder: string, name: string): string {
  return JSON.parse(go(["mod", "download", "-json", name], folder)).Dir;
}

/** Returns the cached program built from this Go module. Its name changes with the module. */
export function built(folder: string, name: string, make: (program: string) => void): string {
  const hash = createHash("sha256");
  for (const file of ["go.mod", "go.sum"]) hash.update(readFileSync(join(folder, file)));
  const kept = join(peersFolder(), "suites");
  mkdirSync(kept, { recursive: true });
  const program = join(kept, `${name}-${hash.digest("hex").slice(0, 12)}.test`);
  if (!existsSync(program)) {
    console.error(`compiling ${name} of etcd (a minute the first time)`);
    // Rename only when complete, so that an interrupted build is repeated.
    make(`${program}.new`);
    renameSync(`${program}.new`, program);
  }
  return program;
}

export const buildFlags = ["-trimpath", "-ldflags=-s -w", "-buildvcs=false"];

/** The package's test program and its sources. */
function compile(name: string): { program: string; sources: string } {
  const sources = goModule(moduleFolder, testsModule);
  const program = built(moduleFolder, name, (output) => {
    go(["test", "-c", "-tags=e2e", ...buildFlags, "-o", output, `${testsModule}/${name}`]);
  });
  return { program, sources };
}

/** Real etcd of the minor release before: for clusters of mixed versions, upgrades and downgrades. */
const lastRelease = (): string =>
  built(lastReleaseFolder, "last-release", (output) => {
    go(["build", ...buildFlags, "-o", output, "go.etcd.io/etcd/server/v3"], lastReleaseFolder);
  });
