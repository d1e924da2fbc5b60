// How long puts wait during and after work that changes many leaves of a large store. One cluster of
// each kind is filled once, and then runs the parts in turn.
//   npm run bench -- pauses [--only paced,full,deletions,defrag] [--keys 300000] [--value-bytes 10000]
//     [--per-second 900] [--rounds 3] [--interval-seconds 60] [--quota-gib 16] [--members 1] [--kind quorate]
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { bothKinds, type Kind } from "../../test/e2e/server-process.ts";
import { TestCluster } from "../../test/e2e/test-cluster.ts";
import { positiveInteger, positiveNumber } from "../flags.ts";
import { quantile } from "../report.ts";
import { workFolder } from "../results.ts";
import { chosen, type Figures, sideBySide } from "../side-by-side.ts";
import { LargeStore } from "./store.ts";
import { keyOf, type Period, Writers } from "./writers.ts";

const { values: options } = parseArgs({
  options: {
    only: { type: "string" },
    keys: { type: "string", default: "300000" },
    "value-bytes": { type: "string", default: "10000" },
    "per-second": { type: "string", default: "900" },
    rounds: { type: "string", default: "3" },
    "interval-seconds": { type: "string", default: "60" },
    "quota-gib": { type: "string", default: "16" },
    members: { type: "string", default: "1" },
    kind: { type: "string" },
  },
});
const keys = positiveInteger("keys", options.keys);
const valueBytes = positiveInteger("value-bytes", options["value-bytes"]);
const perSecond = positiveNumber("per-second", options["per-second"]);
const rounds = positiveInteger("rounds", options.rounds);
const intervalMs = 1000 * positiveNumber("interval-seconds", options["interval-seconds"]);
const quotaBytes = Math.round(2 ** 30 * positiveNumber("quota-gib", options["quota-gib"]));
const members = positiveInteger("members", options.members);

/** Waits are measured for this long after the work is reported as finished, to include its last commit. */
const tailMs = 10_000;
/** A fixed rate begins this long before the work, so that the bulk writes have reached the disk. */
const leadMs = 5000;

const withTail = ({ fromMs, toMs }: Period): Period => ({ fromMs, toMs: toMs + tailMs });
const secondsOf = ({ fromMs, toMs }: Period): number => (toMs - fromMs) / 1000;

function waitFigures(label: string, waitsMs: readonly number[], failures: number): Figures {
  return {
    [`${label}: p99, ms`]: quantile(waitsMs, 0.99),
    [`${label}: longest wait, ms`]: waitsMs.at(-1)!,
    ...(failures > 0 && { [`${label}: failed puts`]: failures }),
  };
}

async function timed(work: () => Promise<unknown>): Promise<Period> {
  const fromMs = performance.now();
  await work();
  return { fromMs, toMs: performance.now() };
}

/** Does `work` while puts arrive at the fixed rate. */
async function atFixedRate(
  store: LargeStore,
  label: string,
  work: () => Promise<unknown>,
): Promise<Figures> {
  const writers = new Writers(store.endpoint, store.data, perSecond);
  await pause(leadMs);
  let period: Period;
  try {
    period = await timed(work);
    await pause(tailMs);
  } finally {
    await writers.stop();
  }
  const waits = waitFigures(label, writers.waitsMs([withTail(period)]), writers.failures);
  return { ...waits, [`${label}: took, s`]: secondsOf(period) };
}

/** Before each compaction, half as many updates as there are keys. */
async function paced(store: LargeStore): Promise<Figures> {
  const figures = {};
  for (let round = 1; round <= rounds; round++) {
    await store.put(Math.ceil(keys / 2), () => store.randomKey());
    Object.assign(figures, await atFixedRate(store, `compaction ${round}`, () => store.compact()));
  }
  return { ...figures, "file after these compactions, GB": await store.gigabytes() };
}

/** A compaction in each interval, whether or not the last one has finished. */
async function atFullSpeed(store: LargeStore): Promise<Figures> {
  const writers = new Writers(store.endpoint, store.data);
  const before = await timed(() => pause(intervalMs));
  const compactions: Promise<Period>[] = [];
  const sizes: Record<string, number> = {};
  for (let round = 1; round <= rounds; round++) {
    compactions.push(store.compact());
    await pause(intervalMs);
    sizes[`full speed: file after interval ${round + 1}, GB`] = await store.gigabytes();
  }
  const periods = await Promise.all(compactions);
  await pause(Math.max(0, periods.at(-1)!.toMs + tailMs - performance.now()));
  const endMs = performance.now();
  await writers.stop();
  const gaps = periods
    .map(({ toMs }, at) => ({ fromMs: toMs, toMs: periods[at + 1]?.fromMs ?? endMs }))
    .filter((gap) => secondsOf(gap) > 0);
  // A compaction that waits for the previous one counts from the end of that one.
  const busy = periods.map(({ fromMs, toMs }, at) => ({
    fromMs: Math.max(fromMs, periods[at - 1]?.toMs ?? 0),
    toMs,
  }));
  const without = writers.putsPerSecond([before, ...gaps]);
  const during = writers.putsPerSecond(busy);
  return {
    ...waitFigures("full speed", writers.waitsMs(periods.map(withTail)), writers.failures),
    "full speed: longest wait before the first compaction, ms": writers.waitsMs([before]).at(-1)!,
    "full speed: puts per second without a compaction": without,
    "full speed: puts per second during one": during,
    "full speed: their share": during / without,
    "full speed: longest compaction, s": Math.max(...periods.map(secondsOf)),
    ...sizes,
  };
}

/** Each deletes a third as many keys as the store has. They alternate with other keys in the file. */
async function deletions(store: LargeStore): Promise<Figures> {
  const count = Math.ceil(keys / 3);
  const { etcd } = store;
  const compact = (): Promise<Period> => store.compact();
  const lease = await etcd.lease({ ttlSeconds: 36_000 });
  await Promise.all([
    store.put(count, (at) => keyOf("/leased/", at), lease.id),
    store.put(2 * count, (at) => (at % 2 === 0 ? keyOf("/range/", at) : store.randomKey())),
  ]);
  return {
    ...(await atFixedRate(store, "range deletion", () =>
      store.untilDeleted("/range/", etcd.delete({ prefix: "/range/" })),
    )),
    ...(await atFixedRate(store, "compaction after the deletion", compact)),
    ...(await atFixedRate(store, "revocation", () =>
      store.untilDeleted("/leased/", lease.revoke()),
    )),
    ...(await atFixedRate(store, "compaction after the revocation", compact)),
  };
}

const defragmentation = (store: LargeStore): Promise<Figures> =>
  atFixedRate(store, "defragmentation", () =>
    store.etcd.maintenance.defragment({ endpoint: store.endpoint }),
  );

const parts = chosen(
  [
    { name: "paced", run: paced },
    { name: "full", run: atFullSpeed },
    { name: "deletions", run: deletions },
    { name: "defrag", run: defragmentation },
  ],
  options.only,
);

async function sample(kind: Kind): Promise<Figures> {
  const kinds = Array.from({ length: members }, () => kind);
  await using cluster = await TestCluster.start(kinds, {
    flags: [`--quota-backend-bytes=${quotaBytes}`],
    parents: kinds.map(workFolder),
  });
  const { endpoint } = await cluster.leader();
  using store = new LargeStore(cluster.members, endpoint, { keys, valueBytes });
  await store.put(keys, (at) => keyOf("/data/", at));
  const figures = {};
  for (const { name, run } of parts) {
    const measured = await run(store);
    console.error(kind, name, measured);
    Object.assign(figures, measured);
  }
  return figures;
}

const pacedGoals = Array.from({ length: rounds }, (_, at) => [
  [`compaction ${at + 1}: p99, ms`, { atMost: 0.2 }] as const,
  [`compaction ${at + 1}: longest wait, ms`, { atMost: 0.5 }] as const,
]);

await sideBySide({
  name: "pauses",
  rows: [
    {
      name: `${members} × ${keys.toLocaleString("en")} × ${valueBytes.toLocaleString("en")} bytes`,
      sample,
      kinds: chosen(
        bothKinds.map((name) => ({ name })),
        options.kind,
      ).map(({ name }) => name),
      goals: {
        ...Object.fromEntries(pacedGoals.flat()),
        "full speed: longest wait, ms": { atMost: 1 },
        "full speed: their share": { atLeast: 0.75, own: true },
      },
    },
  ],
  pairs: 1,
  about: [`The fixed rate is ${perSecond} puts per second. Full speed is 50 writers.`],
  writesResults: true,
});
