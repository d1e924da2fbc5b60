// A database of pods that is not in the system's cache. Writes bench/results/<date>-large.md.
//
//   npm run bench -- large [--only reads|copies] [--gigabytes 1] [--seconds 20] [--keep FOLDER] [--etcd]
//
// `reads` times starts, and reads beside lists. `copies` times and checks a snapshot, a backup, a join and
// a defragmentation. `--keep` leaves the database of `reads` in a folder, or uses the one that is there.
// `--etcd` also runs Go's etcd on it. The pages that etcd has mapped cannot be evicted, so its lists are cold
// only above the machine's memory. Our next start must then read the whole file.
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { machineText, minuteNow, workFolder, writeResults } from "../results.ts";
import { measureCopies } from "./copies.ts";
import { podsPerGigabyte } from "./member.ts";
import { measureReads } from "./reads.ts";
import { positiveNumber } from "../flags.ts";

const { values: options } = parseArgs({
  options: {
    only: { type: "string" },
    gigabytes: { type: "string", default: "1" },
    seconds: { type: "string", default: "20" },
    keep: { type: "string" },
    etcd: { type: "boolean", default: false },
  },
});

if (![undefined, "reads", "copies"].includes(options.only)) {
  throw new Error(`--only takes "reads" or "copies", not "${options.only}"`);
}
const pods = Math.ceil(positiveNumber("gigabytes", options.gigabytes) * podsPerGigabyte);
const seconds = positiveNumber("seconds", options.seconds);
const rows: string[] = [];

function note(what: string, figure: string): void {
  rows.push(`| ${what} | ${figure} |`);
  console.log(`${what}: ${figure}`);
}

const work = mkdtempSync(`${workFolder()}/large-`);
try {
  if (options.only !== "copies") {
    const folder = resolve(options.keep ?? `${work}/reads`);
    mkdirSync(folder, { recursive: true });
    await measureReads({ folder, pods, seconds, withEtcd: options.etcd, note });
    rmSync(`${work}/reads`, { recursive: true, force: true });
  }
  if (options.only !== "reads") await measureCopies(work, pods, note);
  const head = `${machineText()}\n\n| what | figure |\n| --- | --- |`;
  writeResults(`${minuteNow()}-large`, [head, ...rows].join("\n"));
} finally {
  rmSync(work, { recursive: true, force: true });
}
