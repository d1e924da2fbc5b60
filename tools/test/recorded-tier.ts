// The command line of the long tier and the release gate, which record their results and can resume.
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { readCode } from "./code.ts";
import { type Code, readRecord, type Run, runRecorded, statusLines, statusOf } from "./record.ts";
import { conclude, root, type Stage } from "./stages.ts";
import { selected } from "./test-files.ts";

interface Tier extends Pick<Run, "chooseSeed"> {
  readonly stages: readonly Stage[];
  /** The default of --record, relative to the repository's root. */
  readonly record: string;
  /** The default of --jobs. */
  readonly jobs: number;
}

const msPerDay = 86_400_000;

function exitWithUsage(message: string): never {
  console.error(message);
  process.exit(2);
}

function wordOfToday(words: readonly string[]): string {
  const day = Math.floor(Date.now() / msPerDay);
  return words[day % words.length] ?? exitWithUsage("--rotate needs the words to choose from");
}

export async function runRecordedTier(tier: Tier): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      status: { type: "boolean", default: false },
      again: { type: "boolean", default: false },
      rotate: { type: "boolean", default: false },
      minutes: { type: "string" },
      jobs: { type: "string", default: `${tier.jobs}` },
      record: { type: "string", default: join(root, tier.record) },
    },
  });
  const minutesMax = values.minutes === undefined ? undefined : Number(values.minutes);
  if (minutesMax !== undefined && !(minutesMax > 0 && minutesMax <= 10_000))
    exitWithUsage(`--minutes is "${values.minutes}", not a number above 0 and up to 10000`);
  if (!/^[1-9]\d?$/.test(values.jobs))
    exitWithUsage(`--jobs is "${values.jobs}", not a whole number from 1 to 99`);

  const file = resolve(values.record);
  const presentCode = (): Code => readCode(root, file, tier.stages);
  const stages = selected(tier.stages, values.rotate ? [wordOfToday(positionals)] : positionals);

  if (values.status) {
    const record = readRecord(file);
    const code = presentCode();
    console.log(statusLines(stages, record, code).join("\n"));
    if (stages.some(({ name }) => statusOf(name, record, code).state !== "passed"))
      process.exitCode = 1;
    return;
  }
  const { outcomes, left } = await runRecorded(stages, {
    file,
    readCode: presentCode,
    chooseSeed: tier.chooseSeed,
    repeatsPassed: values.again,
    minutesMax,
    jobs: Number(values.jobs),
  });
  conclude(outcomes);
  console.log(statusLines(stages, readRecord(file), presentCode()).at(-1));
  if (left.length > 0) {
    console.log(`${left.length} stages are left for another run, beginning with ${left[0]}`);
    process.exitCode = 1;
  }
}
