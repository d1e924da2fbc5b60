// Runs stages one at a time, and keeps each outcome in a file, so that an interrupted run can go on.
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { type Outcome, runStage, type Stage } from "./stages.ts";
import { withEnvironment } from "./test-files.ts";

interface Progress {
  readonly seed: number;
  readonly outcomes: Outcome[];
}

/** A run that goes on keeps its seed and its failures. The file is removed after the last stage. */
export async function runResumably(
  stages: readonly Stage[],
  file: string,
  newSeed: number,
): Promise<Outcome[]> {
  const { seed, outcomes }: Progress = existsSync(file)
    ? (JSON.parse(readFileSync(file, "utf8")) as Progress)
    : { seed: newSeed, outcomes: [] };
  console.log(`QUORATE_SEED=${seed} repeats this run.`);
  if (outcomes.length > 0)
    console.log(`Going on after ${outcomes.length} stages. To begin anew, delete ${file}`);
  for (const stage of stages) {
    if (outcomes.some(({ name }) => name === stage.name)) continue;
    outcomes.push(await runStage(withEnvironment(stage, { QUORATE_SEED: `${seed}` })));
    writeFileSync(`${file}.new`, JSON.stringify({ seed, outcomes }));
    renameSync(`${file}.new`, file);
  }
  rmSync(file, { force: true });
  return outcomes;
}
