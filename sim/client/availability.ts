// One member of three goes bad while programs run. No read may fail, no lease or lock may be lost, and
// no put may fail unless it began before the clients could know.
import { connect, type Etcd } from "../../src/client/index.ts";
import { hold } from "../judge/violation.ts";
import type { Fault } from "../plan.ts";
import type { SimClientHost } from "./host.ts";
import { endpoints, startQuietWorld } from "./quiet-world.ts";

export const outages = [
  "a member is killed",
  "a member is frozen",
  "the leader is frozen",
  "a member is cut off",
  "the leader is cut off",
  "a member's connections go silent",
  "all connections go silent",
] as const;

export type Outage = (typeof outages)[number];

const startMs = 4000;
const faultMs = 7000;
const endMs = 22_000;
/** A put that begins later than this after the fault must succeed. */
const graceMs = 2000;

function faultsOf(outage: Outage, member: number): Fault[] {
  const time = { atMs: faultMs, ms: 2 * endMs };
  const faults: Partial<Record<Outage, Fault>> = {
    "a member is killed": { ...time, kind: "crash", member, power: true },
    "a member is frozen": { ...time, kind: "pause", member },
    "the leader is frozen": { ...time, kind: "pause leader" },
    "a member is cut off": { ...time, kind: "partition", side: [member], oneWay: false, flapMs: 0 },
    "the leader is cut off": { ...time, kind: "isolate leader", oneWay: false },
  };
  const fault = faults[outage];
  return fault === undefined ? [] : [fault];
}

type Program = (etcd: Etcd, host: SimClientHost) => Promise<void>;

/** Begins a call at each interval, whether or not the earlier ones have ended. */
const calling =
  (intervalMs: number, call: (etcd: Etcd) => Promise<unknown>, mayFailUntilMs = 0): Program =>
  async (etcd, host) => {
    const failures: Promise<string | undefined>[] = [];
    while (host.nowMs() < endMs) {
      const beganMs = host.nowMs();
      const isExcused = beganMs > faultMs - 200 && beganMs < mayFailUntilMs;
      const failed = (error: unknown) =>
        isExcused ? undefined : `${beganMs} ms: ${String(error)}`;
      failures.push(call(etcd).then(() => undefined, failed));
      await host.sleep(intervalMs);
    }
    const [first] = (await Promise.all(failures)).filter((text) => text !== undefined);
    hold(first === undefined, "one bad member costs no call", () => `the call at ${first}`);
  };

const holder: Program = async (etcd, host) => {
  const lease = await etcd.lease({ ttlSeconds: 6 });
  const lock = await etcd.lock(`lock-${lease.id}`, { ttlSeconds: 6 });
  await host.sleep(endMs - host.nowMs());
  for (const { lost } of [lease, lock]) {
    hold(!lost.aborted, "one bad member costs no lease", () => String(lost.reason));
  }
};

const viewer: Program = async (etcd, host) => {
  const view = await etcd.view("key");
  await host.sleep(endMs - 3000 - host.nowMs());
  const { revision } = host.world.oracle.model;
  await view.until((now) => now.isCurrent && now.revision >= revision - 5, { timeoutMs: 1000 });
};

const put = (etcd: Etcd): Promise<unknown> => etcd.put("key", "value");

const programs: readonly Program[] = [
  calling(100, (etcd) => etcd.get("key")),
  calling(700, (etcd) => etcd.get("key", { serializable: true, timeoutMs: 1500 })),
  calling(100, put, faultMs + graceMs),
  // A client that was idle has to find out before it writes.
  calling(4500, put),
  holder,
  holder,
  holder,
  viewer,
];

/** Throws a Violation if the outage has cost more than the puts that were on their way. */
export async function runOutage(outage: Outage, seed: number): Promise<void> {
  const member = seed % endpoints.length;
  const host = startQuietWorld(seed, faultsOf(outage, member));
  host.after(faultMs, () => {
    for (const connection of host.connections) {
      const isVictim = outage.startsWith("all") || connection.endpoint.text === endpoints[member];
      if (outage.endsWith("go silent") && isVictim) connection.silence();
    }
  });
  const running = programs.map(async (program) => {
    await host.sleep(startMs);
    await using etcd = connect({ endpoints, host });
    await program(etcd, host);
  });
  await host.runUntil(Promise.all(running));
}
