// The manual's workflow releases good and bad values to replicas of nginx, while machines and the cluster come and go.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { describe, test, type TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { seededRandom } from "../../src/base/index.ts";
import { seedsFrom } from "../support/seed.ts";
import { until, untilTrue } from "../support/until.ts";
import { NginxFleet, type Values } from "./nginx-fleet.ts";

const skip = spawnSync("sh", ["-c", "PATH=$PATH:/usr/sbin nginx -v"]).status !== 0 && "needs nginx";

/** A job that the cluster's restart has broken exits with 2, and the manual says to repeat it. */
async function release(fleet: NginxFleet, values: Values, hold?: string) {
  const first = await fleet.release(values, hold);
  return first.status === 2 ? fleet.release(values, hold) : first;
}

async function releases(fleet: NginxFleet, values: Values, hold?: string): Promise<string> {
  const { status, output } = await release(fleet, values, hold);
  assert.equal(status, 0, output);
  return output;
}

/** A machine exits while its environment is empty, so the first release has none for its canary. */
async function releaseFirst(fleet: NginxFleet, count: number): Promise<void> {
  const first = fleet.release({ greeting: "one" });
  await untilTrue("the approval", async () =>
    (await fleet.space.run("quorate render --app shop --env prod || true")).includes('"one"'),
  );
  for (let at = 1; at <= count; at++) fleet.add(at);
  const { status, output } = await first;
  assert.equal(status, 0, output);
  assert.match(output, /the canary is skipped, because no machine is running/);
  await fleet.space.run(`quorate app status shop --env prod --wait --machines ${count}`);
}

/** The replica that has the turn with this greeting, other than the canary's. */
const nextWith = (fleet: NginxFleet, greeting: string): Promise<number> =>
  until(
    `a replica serves ${greeting}`,
    async () => [...fleet.responses].find(([at, each]) => at !== 1 && each === greeting)?.[0],
    120_000,
  );

async function badDay(t: TestContext): Promise<void> {
  await using fleet = await NginxFleet.start("--min-healthy 2s");
  await releaseFirst(fleet, 5);
  const report = (step: string, downMax: number): void => {
    t.diagnostic(`${step}: ${JSON.stringify(fleet.counts)}`);
    assert.ok(fleet.counts.downMax <= downMax, step);
    Object.assign(fleet.counts, { requests: 0, failed: 0, downMax: 0 });
  };

  const good = releases(fleet, { greeting: "two" }, "1s");
  await fleet.remove(await nextWith(fleet, "two"), "SIGTERM");
  fleet.add(6);
  await good;
  await fleet.assertServes("two");
  report("a good value, while the replica with the turn is replaced", 1);

  const reverted = releases(fleet, { greeting: "one" });
  await nextWith(fleet, "one");
  await fleet.restartCluster("SIGTERM");
  await reverted;
  await fleet.assertServes("one");
  report("its revert, while the cluster restarts", 1);

  const broken = await release(fleet, { greeting: "broken", connections: "many" });
  assert.match(broken.output, /the canary has failed/);
  await releases(fleet, { greeting: "one" });
  await fleet.assertServes("one");
  assert.equal(fleet.triedBy("broken").size, 1);
  report("a value that keeps nginx from starting, and its revert", 1);

  // The hold is too short to notice it.
  await releases(fleet, { greeting: "late", lifetime: 60 });
  const isDown = async () =>
    (await fleet.space.run("quorate doctor || true")).includes("shop/prod has no healthy");
  await sleep(50_000);
  await until("all are down", async () => (await isDown()) || undefined, 120_000);
  report("a value that fails after a minute", 5);
  assert.match(await releases(fleet, { greeting: "one" }, "1m"), /the canary is skipped/);
  await fleet.assertServes("one");
  report("its revert", 5);
}

async function seededDay(seed: number): Promise<void> {
  await using fleet = await NginxFleet.start("--min-healthy 1s --health-timeout 10s");
  await releaseFirst(fleet, 3);
  const source = seededRandom(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[source.below(items.length)]!;
  const restartAll = (): void => {
    for (const at of [1, 2, 3]) if (!fleet.running.includes(at)) fleet.add(at);
  };
  for (let round = 1; round <= 4; round++) {
    const isBad = source.below(2) === 0;
    const greeting = `${isBad ? "bad" : "good"}${round}`;
    const connections = isBad ? "many" : 64;
    const signal = pick(["SIGTERM", "SIGKILL"] as const);
    const victim = pick([1, 2, 3, "cluster"] as const);
    const story = `${greeting}, ${signal} to ${victim}`;
    // A request would never get a bad value past its canary.
    fleet.space.write("prod.yaml", JSON.stringify({ greeting, connections, lifetime: 0 }));
    await fleet.space.run("quorate apply prod.yaml --app shop --env prod");
    await sleep(source.below(3000));
    await (victim === "cluster" ? fleet.restartCluster(signal) : fleet.remove(victim, signal));
    await sleep(source.below(3000));
    // I2: only a machine that starts takes a change that is held back.
    if (isBad) assert.ok(fleet.triedBy(greeting).size <= 1, story);
    // I3 and I4: the fix gets through, and a green job means that every replica serves it.
    const fix = release(fleet, { greeting: `fix${round}` });
    const supervisor = setInterval(restartAll, 2000);
    try {
      // A machine that is lost during its canary fails that job, and the next run succeeds.
      if ((await fix).status !== 0) {
        // A named machine that was stopped is refused until its supervisor has started it.
        await untilTrue("the canary's machine has started", async () =>
          /web1: (?!ended)|Exited:.*web1/.test(
            await fleet.space.run("quorate app status shop --env prod || true"),
          ),
        );
        await releases(fleet, { greeting: `fix${round}` });
      }
      await fleet.space.run("quorate app status shop --env prod --wait --machines 3");
    } finally {
      clearInterval(supervisor);
    }
    await fleet.assertServes(`fix${round}`);
    assert.ok(fleet.counts.downMax <= 1, `I1: ${story}`);
  }
}

describe("a bad day", { skip, concurrency: 2 }, () => {
  test("every release and every revert needs only the workflow", badDay);
  // With this seed, the canary's machine is killed in its turn for a bad value, just before the fix.
  for (const seed of new Set([53540089, ...seedsFrom(1, { count: 1 })]))
    test(`a fix gets through whatever is stopped or killed, with seed ${seed}`, () =>
      seededDay(seed));
});
