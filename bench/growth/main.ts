// Memory and start time at a tenth of a size and at the whole size, on etcd and on Quorate.
//   npm run bench -- growth [--only keys,leases] [--keys 10000000] [--scale 1] [--pairs 1]
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { encodeLeaseKeepAliveRequest } from "../../src/core/proto/index.ts";
import { type Kind, ServerProcess } from "../../test/e2e/server-process.ts";
import { TestCluster } from "../../test/e2e/test-cluster.ts";
import { Channel, inParallel } from "../channel.ts";
import { preload } from "../load/benchmark-rows.ts";
import { workFolder } from "../results.ts";
import { chosen, type Figures, type Row, sideBySide } from "../side-by-side.ts";
import { grantLeases, openConnections, openWatchers } from "./loads.ts";

const { values: options } = parseArgs({
  options: {
    only: { type: "string" },
    keys: { type: "string", default: "10000000" },
    scale: { type: "string", default: "1" },
    pairs: { type: "string", default: "1" },
  },
});
const scale = Number(options.scale);
const waitMsMax = 600_000;

interface Growth {
  readonly name: string;
  readonly count: number;
  /** Whether it outlives a restart. */
  readonly isStored?: true;
  readonly fill: (server: ServerProcess, count: number, owner: DisposableStack) => Promise<void>;
}

const growths: readonly Growth[] = [
  {
    name: "leases",
    count: 100_000,
    isStored: true,
    fill: ({ endpoint }, count) => grantLeases(endpoint, count),
  },
  {
    name: "watchers",
    count: 100_000,
    fill: ({ endpoint }, count, owner) => openWatchers(endpoint, count, owner),
  },
  {
    name: "connections",
    count: 10_000,
    fill: ({ endpoint }, count, owner) => openConnections(endpoint, count, owner),
  },
  {
    name: "keys",
    count: Number(options.keys),
    isStored: true,
    fill: (server, count) => preload(server, { count, keyBytes: 32, valueBytes: 32 }),
  },
];

const mebibytes = (server: ServerProcess): number => server.usage().residentBytes / 2 ** 20;

async function atSize({ fill, isStored }: Growth, kind: Kind, count: number): Promise<Figures> {
  const flags = [`--quota-backend-bytes=${8 * 2 ** 30}`];
  await using server = await ServerProcess.start({
    kind,
    flags,
    parent: workFolder(),
    readyMilliseconds: waitMsMax,
  });
  using owner = new DisposableStack();
  await fill(server, count, owner);
  const memory = { MiB: mebibytes(server) };
  if (!isStored) return memory;
  await server.end("SIGTERM", waitMsMax);
  const since = performance.now();
  await server.restart();
  return { ...memory, "start ms": performance.now() - since };
}

function rowOf(growth: Growth): Row {
  const tenth = Math.ceil((growth.count * scale) / 10);
  const linear = { atMost: 10, own: true } as const;
  return {
    name: growth.name,
    title: `${(10 * tenth).toLocaleString("en")} ${growth.name}`,
    goals: { "MiB, slope": linear, "start ms, slope": linear },
    sample: async (kind) => {
      const small = await atSize(growth, kind, tenth);
      const large = await atSize(growth, kind, 10 * tenth);
      return Object.fromEntries([
        ...Object.entries(large).flatMap(([name, value]) => [
          [`${name} at a tenth`, small[name]!],
          [name, value],
          [`${name}, slope`, value / small[name]!],
        ]),
        ["bytes for each one more", ((large["MiB"]! - small["MiB"]!) * 2 ** 20) / (9 * tenth)],
      ]) as Figures;
    },
  };
}

/** Renews 5,000 leases every two seconds, through each member in turn. */
async function renewedLeases(kind: Kind): Promise<Figures> {
  const leases = 5000;
  await using cluster = await TestCluster.start([kind, kind, kind]);
  await grantLeases((await cluster.leader()).endpoint, leases);
  for (let round = 0; round < 6 * scale; round++) {
    using channel = new Channel(cluster.members[round % 3]!.endpoint);
    const renew = (at: number): Promise<unknown> =>
      channel.call("Lease/LeaseKeepAlive", encodeLeaseKeepAliveRequest({ ID: BigInt(at + 1) }));
    await Promise.all([inParallel(leases, 100, renew), pause(2000)]);
  }
  return { "MiB of the largest": Math.max(...cluster.members.map(mebibytes)) };
}

const threeMembers: Row = {
  name: "three",
  title: "three members renew 5,000 leases",
  sample: renewedLeases,
  goals: { "MiB of the largest": { atMost: 100, own: true } },
};

await sideBySide({
  name: "growth",
  rows: chosen([threeMembers, ...growths.map(rowOf)], options.only),
  pairs: Number(options.pairs),
  about: ["A slope is the figure at the whole size divided by the figure at a tenth."],
  writesResults: scale >= 1,
});
