// Names what a stage uses by its contents, so that the name is the same in every clone.
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { InputFinder, type Tree } from "./inputs.ts";
import type { Code } from "./record.ts";
import type { Stage } from "./stages.ts";

/** Every stage uses the dependencies, Node, the Go programs, the runner and the gate's seed. */
export const usedByAll =
  /^(package(-lock)?\.json|tools\/runtime\/|test\/go\/(?!.*\.ts$)|tools\/test\/(stages|reporter|gate)\.ts)/;

/** These fail if they run a command of the centre (test/drills/parts.ts). */
const avoidingCentre = ["test/long/systemd-drills.test.ts", "whole test/drills/drills.test.ts"];

const gitIn =
  (root: string) =>
  (...args: string[]): string =>
    execFileSync("git", args, { cwd: root, encoding: "utf8" });

const addedFiles = (root: string): string =>
  gitIn(root)("ls-files", "-z", "--others", "--exclude-standard", "*/*");

/** Every file in git, and the new files in folders. Each is read once, so that all readers see the same text. */
export function readTree(root: string, record?: string): Tree {
  const files = (gitIn(root)("ls-files", "-z") + addedFiles(root))
    .split("\0")
    .filter((file) => file !== "" && join(root, file) !== record && existsSync(join(root, file)))
    .toSorted();
  const contents = new Map(files.map((file) => [file, readFileSync(join(root, file))]));
  return { files, read: (file) => contents.get(file)!.toString(isText(file) ? "utf8" : "latin1") };
}

const isText = (file: string): boolean => /\.(tsx?|[cm]js)$/.test(file);

/** Returns the files whose change makes a stage run again. */
export function stageInputs(tree: Tree): (stage: string) => string[] {
  const finder = new InputFinder(tree);
  return (stage) => {
    const test = stage.split(" ").at(-1)!;
    const avoidsCentre = avoidingCentre.includes(stage);
    const { files, isComplete } = finder.inputsOf(test, { avoidsCentre });
    const isKnown = isComplete && tree.files.includes(test);
    // The drills' archive carries a changelog and a README, which they never open.
    const isUsed = (file: string): boolean =>
      usedByAll.test(file) ||
      (files.has(file) && !(avoidsCentre && /^(CHANGELOG|README)\.md$/.test(file)));
    return isKnown ? tree.files.filter(isUsed) : [...tree.files];
  };
}

/** A run reads the tree after each stage, and parsing it again would take seconds. */
let parsed: { sum: string; inputsOf: (stage: string) => string[] } | undefined;

/** A stage's digest covers its Node, its command, its variables and its inputs. */
export function readCode(root: string, record: string, stages: readonly Stage[]): Code {
  const git = gitIn(root);
  const tree = readTree(root, record);
  const sums = new Map(tree.files.map((file) => [file, hash("sha256", tree.read(file))]));
  const sumOf = (files: readonly string[], ...more: string[]): string =>
    hash("sha256", [...more, ...files.map((file) => `${file} ${sums.get(file)}`)].join("\n"));
  const sum = sumOf(tree.files);
  if (parsed?.sum !== sum) parsed = { sum, inputsOf: stageInputs(tree) };
  const { inputsOf } = parsed;
  // Such a variable can replace the server under test, or leave out cases.
  const variables = Object.entries(process.env)
    .filter(([name]) => /^QUORATE_(?!SEED$|WAIT_MS$)/.test(name))
    .map(String)
    .toSorted();
  const node = [process.version, process.platform, process.arch];
  const isModified = addedFiles(root) + git("status", "--porcelain", "--untracked-files=no") !== "";
  return {
    commit: git("rev-parse", "--short=8", "HEAD").trim() + (isModified ? "-dirty" : ""),
    sources: sumOf(tree.files.filter((file) => file.startsWith("src/"))),
    digestOf(name) {
      const stage = stages.find((one) => one.name === name);
      const setting = JSON.stringify([
        node,
        stage?.command.slice(1),
        stage?.environment,
        variables,
      ]);
      return sumOf(inputsOf(name), setting.replaceAll(root, "")).slice(0, 12);
    },
  };
}
