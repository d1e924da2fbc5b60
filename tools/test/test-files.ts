// Finds the test files of each tier, and makes the stages that run them.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fetchedNode } from "../../test/package/nodes.ts";
import { filesMatching } from "../files.ts";
import { root, type Stage } from "./stages.ts";

/** The folders of test/ whose tests need only Node, the slowest first. */
const basicFolders = [
  "sim",
  "centre/model",
  "fuzz",
  "playground",
  "bbolt",
  "raft",
  "permissions",
  "released",
  "cluster",
];

/** The beginnings of the paths of long searches, large inputs and older releases' files. */
const slow = [
  "test/sim/",
  "test/fuzz/",
  "test/bbolt/",
  "test/released/",
  "test/playground/scenes.",
  "test/centre/model/",
  "test/playground/run.",
  "src/centre/transfer/scalars.",
  "src/centre/transfer/size-limits.",
  "src/core/apply/large-change.",
  "src/core/mvcc/range/sliced-range.",
  "src/io/backend/backend.prefetch.",
  "src/io/backend/defrag.",
  "src/io/backend/record-loader.",
  "src/io/http/tls/server-tls.handshakes.",
  "src/io/http2/connection.busy-clients.",
  "src/io/rafthttp/transport.release.",
  "src/io/wal/wal.crash.",
  "src/io/wal/wal.kill.",
  "src/server/gateway/gateway.long-body.",
  "src/server/member/upkeep/compaction.large.",
  "src/server/rpc/kv/reads.slices.",
  "src/server/rpc/watch/watch-call.large-change.",
  "tools/mutation/judge.",
  "tools/test/code.",
  "tools/test/long-stages.",
  "tools/test/record.",
  "tools/test/stages.",
];

/** Returns true if a test runs in the second tier although it needs only Node. One simulation stays in the first. */
export const isSlow = (file: string): boolean =>
  file !== "test/sim/smoke.test.ts" && slow.some((start) => file.startsWith(start));

export const unitTests = (): string[] => filesMatching("{src,sim,tools,bench}/**/*.test.ts");
export const basicTests = (): string[] => [
  ...basicFolders.flatMap((folder) => filesMatching(`test/${folder}/**/*.test.ts`)),
  ...unitTests(),
];
export const longTests = (): string[] => filesMatching("test/long/**/*.test.ts");
export const e2eTests = (): string[] =>
  filesMatching("test/**/*.test.ts").filter(
    (file) => ![...basicFolders, "long"].some((folder) => file.startsWith(`test/${folder}/`)),
  );

/** Keeps the items whose name has one of the words. Without words it keeps all. */
export function selected<Item extends string | Stage>(
  items: readonly Item[],
  words: readonly string[],
): readonly Item[] {
  const has = (item: Item, word: string): boolean =>
    (typeof item === "string" ? item : item.name).includes(word);
  const unknown = words.find((word) => !items.some((item) => has(item, word)));
  if (unknown !== undefined) {
    console.error(
      `no test of this tier has "${unknown}" in its path; docs/internals/testing.md lists the tiers`,
    );
    process.exit(2);
  }
  return words.length === 0 ? items : items.filter((item) => words.some((word) => has(item, word)));
}

/** A regular expression that matches this text, for the flags that choose tests by name. */
export const patternOf = (text: string): string =>
  text.replaceAll(/[$()*+./?[\\\]^{|}]/g, String.raw`\$&`);

/** Without this cache, each of some hundred processes strips the types of the same sources again. */
const compileCache = { NODE_COMPILE_CACHE: join(root, ".cache/compile") };

/** A test's process is short and has one core, so early and parallel collections only cost time. */
const collectLate = ["--initial-old-space-size=400", "--single-threaded-gc"];

/** The sources contain no symbolic links, and looking for them is a large part of loading a module. */
const skipRealPaths = "--preserve-symlinks";

/** Makes a download fail at once. */
const offline = { npm_config_offline: "true", GOPROXY: "off", PIP_NO_INDEX: "1" };

export const withEnvironment = (stage: Stage, more: Readonly<Record<string, string>>): Stage => ({
  ...stage,
  environment: { ...stage.environment, ...more },
});

/**
 * Runs the files with `node --test`, by default each in its own process.
 * `--test-force-exit` would drop the tests after a top-level `await`.
 */
export const testStage = (
  name: string,
  files: readonly string[] = [name],
  flags: readonly string[] = [],
): Stage => ({
  name,
  command: [
    process.execPath,
    ...collectLate,
    "--test",
    "--test-concurrency=1",
    `--test-reporter=${import.meta.resolve("./reporter.ts")}`,
    ...flags,
    ...files,
  ],
  // An installed package must find a place for its cache by itself.
  environment: /^test\/(package\/|long\/release)/.test(name) ? {} : compileCache,
  maySkip: process.env["CI"] !== "true",
});

/** The module of a source file, such as src/io/wal/ or src/client/. Another file is its own. */
export const moduleOf = (file: string): string =>
  /^(src\/(core|io|server\/extensions|server)\/[^/]+|src\/[^/]+|sim|bench|tools)\//.exec(
    file,
  )?.[0] ?? file;

/** Hooks at the top of a file, and these changes to the process, would reach the other files' tests. */
const changesProcess =
  /import \{[^}]*\b(after|before|mock)[^}]*\} from "node:test"|process\.(env|chdir|memoryUsage|on\b)|"node:v8"|globalThis/;

/** Loading a module takes longer than most of its test files, so they share a process where they can. */
const sharesProcess = (file: string): boolean =>
  moduleOf(file) !== file && !changesProcess.test(readFileSync(join(root, file), "utf8"));

/** Makes a stage for the unit tests of each module, and one for each other file. */
export const basicStages = (
  files: readonly string[],
  flagsOf = (_at: number): string[] => [],
): Stage[] =>
  [...Map.groupBy(files, (file) => (sharesProcess(file) ? moduleOf(file) : file))].map(
    ([name, group], at) => ({
      // The Go programs are hidden, so that these tests do the same on every machine.
      ...withEnvironment(
        testStage(name, group, [
          skipRealPaths,
          ...(name === group[0] ? [] : ["--test-isolation=none"]),
          ...flagsOf(at),
        ]),
        {
          ...offline,
          QUORATE_PEERS: join(root, ".cache/no-peers"),
        },
      ),
      maySkip: process.platform !== "linux",
    }),
  );

/** A file has one core, on which more threads and collections only cost Go's programs time. */
export const e2eStage = (file: string, flags: readonly string[] = []): Stage => ({
  ...withEnvironment(testStage(file, [file], flags), { ...offline, GOMAXPROCS: "1", GOGC: "400" }),
  // One cluster goes through all losses in turn, and waits for real alerts.
  ...(file.startsWith("test/drills/") && { minutesMax: 45 }),
});

/** The test runs on this Node. The programs that it starts from bin/ are the built ones, on `version`. */
export const onNode = (version: string, file: string): Stage => ({
  ...withEnvironment(e2eStage(file), { QUORATE_NODE: fetchedNode(version) }),
  name: `node-${version} ${file}`,
});
