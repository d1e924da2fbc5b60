// What a nightly `compact --physical` and `defrag` cost. Both servers start on a copy of one file of Go's etcd,
// in which each key has been written about three times, in random order.
//   npm run bench -- compaction [--only small,large] [--pairs 3] [--scale 1]
import { cpSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { randomBytes } from "node:crypto";
import { connect, type Etcd, op } from "../src/client/index.ts";
import { type Kind, ServerProcess } from "../test/e2e/server-process.ts";
import { inParallel } from "./channel.ts";
import { positiveInteger, positiveNumber } from "./flags.ts";
import { workFolder } from "./results.ts";
import { chosen, type Figures, type Goal, type Row, sideBySide } from "./side-by-side.ts";

const { values: options } = parseArgs({
  options: {
    only: { type: "string" },
    pairs: { type: "string", default: "3" },
    scale: { type: "string", default: "1" },
  },
});
const scale = positiveNumber("scale", options.scale);
const waitMsMax = 600_000;
/** The time after a start in which the server's own work in the background finishes. */
const settleMs = 8000;
const putsPerTransaction = 20;
const warmRounds = 2;

interface Data {
  readonly name: string;
  readonly keys: number;
  readonly valueBytes: number;
}

const sizes: readonly Data[] = [
  { name: "small", keys: Math.ceil(60_000 * scale), valueBytes: 600 },
  { name: "large", keys: Math.ceil(8000 * scale), valueBytes: 10_000 },
];

const clientOf = ({ endpoint }: ServerProcess): Etcd =>
  connect({ endpoints: [endpoint], timeoutMs: waitMsMax });

/** Writes `times` values for each key on average. A hash chooses the keys, so every run writes the same. */
async function write(etcd: Etcd, { keys, valueBytes }: Data, times: number): Promise<void> {
  const value = randomBytes(valueBytes);
  const count = Math.ceil((keys * times) / putsPerTransaction);
  await inParallel(count, 4, (transaction) => {
    const numbers = Array.from({ length: putsPerTransaction }, (_, index) => {
      const mixed = Math.imul(transaction * putsPerTransaction + index + 1, 0x9e3779b1);
      return (Math.imul(mixed ^ (mixed >>> 15), 0x85ebca77) >>> 0) % keys;
    });
    const puts = [...new Set(numbers)].map((number) => op.put(`/data/${number}`, value));
    return etcd
      .txn()
      .then(...puts)
      .commit();
  });
}

async function compactAndDefragment(server: ServerProcess, etcd: Etcd): Promise<Figures> {
  const { revision } = await etcd.put("/last", "");
  const cpuMs = (): number => server.usage().cpuMilliseconds;
  const startCpuMs = cpuMs();
  const startMs = performance.now();
  await etcd.compact(revision, { physical: true });
  const compactedCpuMs = cpuMs();
  await etcd.maintenance.defragment({ endpoint: server.endpoint });
  return {
    "compaction, CPU ms": compactedCpuMs - startCpuMs,
    "defragmentation, CPU ms": cpuMs() - compactedCpuMs,
    "both, elapsed ms": performance.now() - startMs,
  };
}

const labelled = <Value>(label: string, figures: Readonly<Record<string, Value>>) =>
  Object.fromEntries(Object.entries(figures).map(([name, value]) => [`${label}: ${name}`, value]));

async function sample(kind: Kind, data: Data, original: ServerProcess): Promise<Figures> {
  const prepare = async ({ dataDirectory }: ServerProcess): Promise<void> =>
    cpSync(original.dataDirectory, dataDirectory, { recursive: true });
  await using server = await ServerProcess.start({
    kind,
    prepare,
    parent: workFolder(),
    readyMilliseconds: waitMsMax,
  });
  await using etcd = clientOf(server);
  await pause(settleMs);
  const cold = await compactAndDefragment(server, etcd);
  let warm = cold;
  for (let round = 0; round < warmRounds; round++) {
    await write(etcd, data, 2);
    await pause(settleMs / 4);
    warm = await compactAndDefragment(server, etcd);
  }
  return { ...labelled("after a start", cold), ...labelled("warm", warm) };
}

const goals = (compaction: number): Record<string, Goal> => ({
  "compaction, CPU ms": { atMost: compaction },
  "defragmentation, CPU ms": { atMost: 1 },
  "both, elapsed ms": { atMost: 1 },
});

await using originals = new AsyncDisposableStack();
const rows: Row[] = [];
for (const data of chosen(sizes, options.only)) {
  const original = originals.use(await ServerProcess.start({ kind: "etcd", parent: workFolder() }));
  {
    await using etcd = clientOf(original);
    await write(etcd, data, 3);
  }
  await original.end("SIGTERM");
  rows.push({
    name: data.name,
    title: `${data.keys.toLocaleString("en")} keys of ${data.valueBytes.toLocaleString("en")} bytes`,
    sample: (kind) => sample(kind, data, original),
    goals: { ...labelled("after a start", goals(2)), ...labelled("warm", goals(1)) },
  });
}
await sideBySide({
  name: "compaction",
  rows,
  pairs: positiveInteger("pairs", options.pairs),
  about: ["Warm is the third round of writes, compaction and defragmentation in one process."],
  writesResults: scale >= 1,
});
