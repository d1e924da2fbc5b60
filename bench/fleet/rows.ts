// What happens to a fleet in each row of the bench.
import { availableParallelism } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import type { TestCluster } from "../../test/e2e/test-cluster.ts";
import type { Side } from "../cost/pair.ts";
import { DutyCycle } from "../duty-cycle.ts";
import { Meter } from "../everyday/meter.ts";
import { type Members, startMembers } from "../kubernetes/run.ts";
import type { Figures } from "../side-by-side.ts";
import { Services } from "./services.ts";
import { addUsers, hashMs, password } from "./users.ts";

/** A lease that is lost shows within its time to live, and the second in which clientv3 looks. */
export const settleMs = 12_000;
const restartsApartMs = 15_000;
const startSecondsMax = 90;
/** Where the start is not measured, only so many services start at the same time. */
const starting = 48;
/** These run in a process of their own. They show what the members do, even when the fleet's process falls behind. */
const bystanderCount = 50;

const membersOf = ({ kind, ...how }: Side, count: number): Promise<Members> =>
  startMembers(kind, { count, hasPeerTls: false, ...how });

export const leaseFigures = (services: Services): Figures => ({
  "leases lost": services.total("leasesLost"),
  "longest time between renewals, s": services.renewalGapMs / 1000,
});

async function registered(members: Members, count: number): Promise<Services> {
  const services = new Services(members, { count, starting });
  await services.secondsUntilAll("registered", 2 * startSecondsMax);
  return services;
}

export async function startAtOnce(side: Side, count: number): Promise<Figures> {
  await using members = await membersOf(side, 1);
  const [member] = members.cluster.members;
  const before = member!.usage();
  await using services = new Services(members, { count });
  const seconds = await services.secondsUntilAll("registered", startSecondsMax);
  const cpuMs = member!.usage().cpuMilliseconds - before.cpuMilliseconds;
  await pause(settleMs);
  return {
    "registered at the end": services.total("registered"),
    "until all are registered, s": seconds,
    "CPU ms a service": cpuMs / count,
    "failed attempts": services.total("retries"),
    ...leaseFigures(services),
  };
}

/** Measures the last half of `lengthMs`. A connection's memory is the growth since the member had no client. */
export async function steady(side: Side, count: number, lengthMs: number): Promise<Figures> {
  await using members = await membersOf(side, 1);
  const [member] = members.cluster.members;
  await pause(3000);
  const idleBytes = member!.usage().anonymousBytes;
  await using services = await registered(members, count);
  await pause(lengthMs / 2);
  using meter = new Meter([member!.pid]);
  const [fromMs, events] = [performance.now(), services.total("events")];
  await pause(lengthMs / 2);
  const toMs = performance.now();
  const { anonymousBytes } = meter.memory(fromMs, toMs);
  return {
    "registered at the end": services.total("registered"),
    "CPU ms/s": meter.perSecond(fromMs, toMs).cpuMs,
    "anonymous KiB a connection": (anonymousBytes - idleBytes) / 1024 / count,
    "anonymous MiB": anonymousBytes / 2 ** 20,
    "events/s": (1000 * (services.total("events") - events)) / (toMs - fromMs),
    ...leaseFigures(services),
  };
}

async function disturbed(
  side: Side,
  count: number,
  disturb: (cluster: TestCluster) => Promise<void>,
): Promise<Figures> {
  await using members = await membersOf(side, 3);
  await using bystanders = new Services(members, { count: bystanderCount, first: count });
  await using services = await registered(members, count);
  await pause(5000);
  const before = { registered: services.total("registered"), lost: services.total("leasesLost") };
  services.renewalGapMs = bystanders.renewalGapMs = 0;
  using meter = new Meter(services.pids);
  const fromMs = performance.now();
  await disturb(members.cluster);
  return {
    "the services' own CPU ms/s": meter.perSecond(fromMs, performance.now()).cpuMs,
    "registered before": before.registered,
    "leases lost before": before.lost,
    ...leaseFigures(services),
    "leases lost": services.total("leasesLost") - before.lost,
    "leases lost by 50 bystanders": bystanders.total("leasesLost"),
    "their longest time between renewals, s": bystanders.renewalGapMs / 1000,
  };
}

export const rollingRestart = (side: Side, count: number): Promise<Figures> =>
  disturbed(side, count, async ({ members }) => {
    for (const member of members) {
      await member.end("SIGTERM");
      await member.restart();
      await pause(restartsApartMs);
    }
  });

/** The members may run for only `percent` of the time, so the services' process has cores to spare. */
export async function limitedRestart(side: Side, count: number, percent: number): Promise<Figures> {
  using limit = new DutyCycle(percent);
  return await rollingRestart({ ...side, onSpawn: (child) => limit.add(child) }, count);
}

export const killedLeader = (side: Side, count: number): Promise<Figures> =>
  disturbed(side, count, async (cluster) => {
    const leader = await cluster.leader();
    await leader.kill();
    await pause(settleMs);
    await leader.restart();
    await pause(restartsApartMs);
  });

/** "Their hashes" is the time of one hash for each service, divided by the cores. */
export async function logins(side: Side, count: number, users: "one" | "own"): Promise<Figures> {
  await using members = await membersOf(side, 1);
  await addUsers(members, users === "own" ? count : 0);
  const hashSeconds = (count * (await hashMs(members))) / 1000 / availableParallelism();
  const flags = [users === "own" ? "-own-users" : "-user=root", `-password=${password}`];
  await using services = new Services(members, { count, flags });
  const seconds = await services.secondsUntilAll("connected", startSecondsMax);
  const connected = services.total("connected");
  await pause(settleMs);
  return {
    "logged in": connected,
    "until all are in, s": seconds,
    "their hashes, s": hashSeconds,
    "÷ their hashes": seconds / hashSeconds,
    "registered at the end": services.total("registered"),
    ...leaseFigures(services),
  };
}
