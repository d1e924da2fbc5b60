// Runs third-party suites in five languages on etcd and on Quorate, and compares them test by test: node
// tools/run.mjs test/long/clients/suites.ts [LANGUAGE or part of a name…]. It fetches pinned packages into
// `.cache/clients`, needs port 2379, and takes up to an hour on two cores. A language whose tools are
// missing is reported as skipped.
import { spawnSync } from "node:child_process";
import { goSuites } from "./go.ts";
import { integrationSuites } from "./integration.ts";
import { javaSuite } from "./java.ts";
import { javascriptSuite } from "./javascript.ts";
import { pythonSuites } from "./python.ts";
import { rustSuite } from "./rust.ts";
import { folderOf, type Outcomes, type Suite } from "./suite.ts";

interface Row {
  suite: string;
  tests: number;
  etcd: number;
  ours: number;
  /** What came out differently, with both outcomes. */
  differ: string[];
}

const suites: readonly Suite[] = [
  ...pythonSuites,
  rustSuite,
  javaSuite,
  javascriptSuite,
  ...goSuites,
  ...integrationSuites,
];

const isHere = (tool: string): boolean =>
  spawnSync("sh", ["-c", `command -v ${tool}`], { stdio: "ignore" }).status === 0;

function compare(suite: Suite, etcd: Outcomes, ours: Outcomes): Row {
  const names = new Set([...etcd.keys(), ...ours.keys()]);
  const differ: string[] = [];
  for (const name of names) {
    const [theirs = "not run", our = "not run"] = [etcd.get(name), ours.get(name)];
    if (theirs === our) continue;
    const choice = suite.chosen?.get(name);
    if (choice !== undefined) console.log(`${name}: ours ${our}, by choice: ${choice}`);
    else differ.push(`${name}: etcd ${theirs}, ours ${our}`);
  }
  const passes = (seen: Outcomes): number =>
    suite.isTranscript ? seen.size : [...seen.values()].filter((word) => word === "pass").length;
  const title = `${suite.language}: ${suite.name}`;
  return { suite: title, tests: names.size, etcd: passes(etcd), ours: passes(ours), differ };
}

async function sideBySide(suite: Suite): Promise<Row> {
  const folder = folderOf(suite);
  console.log(`${suite.name}: fetches`);
  await suite.fetch(folder);
  console.log(`${suite.name}: runs on etcd`);
  const etcd = await suite.run("etcd", folder);
  console.log(`${suite.name}: runs on ours`);
  return compare(suite, etcd, await suite.run("quorate", folder));
}

const wanted = process.argv.slice(2);
const rows: Row[] = [];
let skipped = 0;
for (const suite of suites) {
  const isWanted = wanted.some((word) => suite.language === word || suite.name.includes(word));
  if (wanted.length > 0 && !isWanted) continue;
  const missing = suite.tools.filter((tool) => !isHere(tool));
  if (missing.length > 0) {
    console.log(`SKIP ${suite.name}: it needs ${missing.join(", ")}`);
    skipped++;
    continue;
  }
  rows.push(await sideBySide(suite));
}

console.log(
  "\n| suite | tests | pass on etcd | pass on ours | differ |\n| --- | --- | --- | --- | --- |",
);
for (const { suite, tests, etcd, ours, differ } of rows) {
  console.log(`| ${suite} | ${tests} | ${etcd} | ${ours} | ${differ.length} |`);
}
for (const { differ } of rows) for (const line of differ) console.log(line);
const isComplete = skipped === 0 || process.env["CI"] !== "true";
process.exit(isComplete && rows.every(({ differ }) => differ.length === 0) ? 0 : 1);
