// npm run release:make -- VERSION [--version-only] [SYSTEM…]: sets the version, builds and checks the files, and
// records the fixtures for the next release. It makes two commits, and neither tags nor publishes (docs/internals/releasing.md).
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { projectRoot as root } from "../../test/support/project-root.ts";
import { lastRelease, lastVersion, releases } from "../../test/released/releases.ts";
import { lacksNamespaces } from "../../test/released/scratch-machine.ts";
import { withRelease } from "./changelog.ts";
import { checkRelease, output } from "./installed.ts";
import { recordData } from "./record-data.ts";
import { recordExamples } from "./record-examples.ts";
import { versionsIn, writeVersions } from "./versions.ts";

class Refusal extends Error {}

const fixtures = join(root, "test/released");
const git = (...args: string[]): string => output("git", args, root).trim();

function edit(file: string, change: (text: string) => string): void {
  writeFileSync(join(root, file), change(readFileSync(join(root, file), "utf8")));
}

function node(...args: string[]): void {
  const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" });
  if (status !== 0) throw new Refusal(`this failed: node ${args.join(" ")}`);
}

function checkMayRelease(version: string): void {
  if (!/^(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}$/.test(version))
    throw new Refusal(
      "usage: npm run release:make -- MAJOR.MINOR.PATCH [--version-only] [SYSTEM…]",
    );
  const last = Object.keys(releases).at(-1)!;
  if (version.localeCompare(last, "en", { numeric: true }) <= 0)
    throw new Refusal(
      `${version} is not higher than the last release, ${last}. ` +
        `To build ${last} again, check out ${lastRelease} and run npm run release.`,
    );
  const changed = git("status", "--porcelain");
  if (changed !== "")
    throw new Refusal(
      `a release is built from a commit, so commit or remove these first:\n${changed}`,
    );
  // This fails, before anything is written, if git cannot make a commit for lack of a name.
  git("var", "GIT_COMMITTER_IDENT");
}

/** Does nothing if an earlier run has set this version. */
function setVersion(version: string): void {
  const today = new Date().toISOString().slice(0, 10);
  edit("CHANGELOG.md", (text) => {
    const named = withRelease(text, version, today);
    if (named !== undefined) return named;
    throw new Refusal(
      `CHANGELOG.md needs one section for this release: "Unreleased" or "${version} (YYYY-MM-DD)"`,
    );
  });
  writeVersions(root, { ...versionsIn(root), quorate: version });
  if (git("status", "--porcelain") === "") return;
  git("commit", "--all", "--message", `release: set the version to ${version}`);
  console.log(`committed: version ${version}`);
}

/** Today's tests must pass on the new fixtures before they are committed. */
function addFixtures(recorded: string, version: string, commit: string): void {
  cpSync(recorded, join(fixtures, version), { recursive: true });
  edit("test/released/releases.ts", (text) =>
    text.replace(/^\};$/m, `  "${version}": "${commit}",\n};`),
  );
  node("tools/package/build.mjs", "--types");
  node("--test", "--test-concurrency=1", "--test-reporter=spec", "test/released/*.test.ts");
  git("add", "test/released");
  git("commit", "--message", `test: record the fixtures of ${version}`);
}

async function release(version: string, systems: readonly string[]): Promise<void> {
  if (lacksNamespaces) throw new Refusal(`recording the fixtures ${lacksNamespaces}`);
  const commit = git("rev-parse", "HEAD");
  const files = join(root, "release");
  node("tools/package/release.mjs", files, ...systems);
  using temporary = mkdtempDisposableSync(join(tmpdir(), "quorate-release-"));
  const scratch = temporary.path;
  const installed = await checkRelease({ files, version, commit }, scratch);
  const folder = join(scratch, "fixtures");
  mkdirSync(folder);
  await recordData({ installed, previous: join(fixtures, lastVersion), folder, scratch });
  // The fixtures change the digest of the code, so this is the last moment to ask.
  const gate = spawnSync(process.execPath, ["tools/test/gate.ts", "--status"], {
    cwd: root,
    encoding: "utf8",
  });
  recordExamples(installed, join(fixtures, "examples"));
  addFixtures(folder, version, commit);
  console.log(`committed: test/released/${version}`);
  console.log(
    `The release gate has ${gate.status === 0 ? "passed" : "NOT passed"}. ${gate.stdout.trim().split("\n").at(-1)}`,
  );
  console.log(`The files are in ${files}. Nothing is tagged or published yet. The next step is:`);
  console.log(`  git tag --annotate v${version} --message "Quorate ${version}" ${commit}`);
}

try {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { "version-only": { type: "boolean" } },
  });
  const [version = "", ...systems] = positionals;
  checkMayRelease(version);
  setVersion(version);
  if (values["version-only"] !== true) await release(version, systems);
} catch (error) {
  if (!(error instanceof Refusal)) throw error;
  console.error(`release: ${error.message}`);
  process.exitCode = 1;
}
