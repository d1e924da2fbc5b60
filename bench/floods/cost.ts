// What accounting and the fair queue cost a member that is busy with small gets.
import { setTimeout as sleep } from "node:timers/promises";
import { ServerProcess } from "../../test/e2e/server-process.ts";
import { FloodProcess } from "./flood-process.ts";
import { QuietClient } from "./quiet-client.ts";

const rounds = 5;
/** The warm-up, in which the member compiles its code and finds out which clients are heavy. */
const warm = { ms: 1000, gets: 30_000 };
const measured = { ms: 1000, gets: 100_000 };

/** Waits for both the time and the count, so that a slow machine gives a figure too. */
async function pass(flood: FloodProcess, { ms, gets }: typeof warm): Promise<void> {
  const end = flood.outcomes.answered + gets;
  await sleep(ms);
  while (flood.outcomes.answered < end) {
    flood.assertRunning();
    if (flood.outcomes.failed > 0) throw new Error(`a get failed: ${flood.outcomes.lastError}`);
    await sleep(10);
  }
}

async function microsecondsPerGet(member: ServerProcess): Promise<number> {
  using flood = await FloodProcess.start("gets", member.endpoint, 0);
  await pass(flood, warm);
  const [cpuMs, gets] = [member.usage().cpuMilliseconds, flood.outcomes.answered];
  await pass(flood, measured);
  return (1000 * (member.usage().cpuMilliseconds - cpuMs)) / (flood.outcomes.answered - gets);
}

async function start(build: string | undefined): Promise<ServerProcess> {
  // The wrapper drops the path of this build.
  const wrapper = build === undefined ? [] : ["sh", "-c", 'shift; exec "$0" "$@"', build];
  return ServerProcess.start({ kind: "quorate", wrapper });
}

/** Measures the median µs per get, for this build and for `baseline` in turn. */
export async function costRows(baseline: string): Promise<string[][]> {
  await using ours = await start(undefined);
  await using theirs = await start(baseline);
  const members = [ours, theirs];
  const rows: string[][] = [];
  for (const hasQuiet of [false, true]) {
    using quiet = new DisposableStack();
    let isOver = false;
    const clients = hasQuiet ? members.map(({ endpoint }) => QuietClient.start(endpoint)) : [];
    const calls = clients.map(async (client) => quiet.use(await client).measure(() => isOver));
    const samples = members.map((): number[] => []);
    for (let round = 0; round < rounds; round++) {
      for (const [at, member] of members.entries()) {
        samples[at]!.push(await microsecondsPerGet(member));
      }
    }
    isOver = true;
    await Promise.all(calls);
    const [own, base] = samples.map((all) => all.toSorted((a, b) => a - b)[rounds >> 1]!);
    const load = hasQuiet ? "gets beside a quiet client" : "gets of equal clients";
    rows.push([
      load,
      own!.toFixed(2),
      base!.toFixed(2),
      `${(100 * (own! / base! - 1)).toFixed(1)} %`,
    ]);
  }
  return rows;
}
