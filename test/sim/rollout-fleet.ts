// Machines that take changes in turns, with the invariants checked at every step.
import assert from "node:assert/strict";
import type { SimClientHost } from "../../sim/client/host.ts";
import { endpoints, startQuietWorld } from "../../sim/client/quiet-world.ts";
import { connect } from "../../src/client/index.ts";
import { Invariants } from "./rollout-invariants.ts";
import { Machine, settingsKey, type Site } from "./rollout-machine.ts";

export async function startFleet(
  host: SimClientHost,
  options: { endpoints: string[]; atOnce: number; count: number; timeoutMs?: number },
) {
  const site: Site = {
    timeoutMs: 4000,
    ...options,
    host,
    log: [],
    errors: [],
    hasOutage: false,
    invariants: new Invariants(),
  };
  const etcd = connect({ endpoints: site.endpoints, host, timeoutMs: 100_000 });
  const put = (key: string, value: string) => etcd.put(key, value, { idempotent: true });
  await host.runUntil(put(settingsKey, "good 0"));
  const machines = Array.from(
    { length: options.count },
    (_, at) => new Machine(site, `web${at}`, { takesCanary: at < 2 }),
  );
  for (const machine of machines) machine.start();
  const story = (): string => site.log.slice(-80).join("\n");
  const step = async (): Promise<void> => {
    await host.step();
    try {
      if (site.errors.length > 0) throw site.errors[0];
      for (const machine of machines) machine.observe();
      site.invariants.checkPrograms(machines, site.atOnce);
    } catch (cause) {
      throw new Error(story(), { cause });
    }
  };
  const until = async (what: string, isTrue: () => boolean, limitMs = 90_000): Promise<void> => {
    for (let ms = 0; ms < limitMs && !isTrue(); ms++) await step();
    assert.ok(isTrue(), `${what}\n${story()}`);
  };
  const runFor = async (ms: number): Promise<void> => {
    for (let left = ms; left > 0; left--) await step();
  };
  const write = (work: Promise<unknown>): Promise<void> => {
    let isDone = false;
    work.then(
      () => (isDone = true),
      (error: unknown) => site.errors.push(error),
    );
    return until("a write ends", () => isDone);
  };
  return {
    site,
    etcd,
    machines,
    until,
    runFor,
    write,
    release: (value: string, key = settingsKey) => write(put(key, value)),
    allHave: (value: string) =>
      until(`all have ${value}`, () =>
        machines.every((each) => each.isUp && each.loaded === value && each.standing === "healthy"),
      ),
    triedBy: (value: string) => machines.filter(({ starts }) => starts.includes(value)),
  };
}

export const quietFleet = (count = 5, atOnce = 1) =>
  startFleet(startQuietWorld(1), { endpoints, atOnce, count });
