// The steps with which machines take a change in turns, under seeded faults of the cluster and of the machines.
import assert from "node:assert/strict";
import { test } from "node:test";
import { SimClientHost } from "../../sim/client/host.ts";
import { endpoints, startQuietWorld } from "../../sim/client/quiet-world.ts";
import { planOf } from "../../sim/client/run.ts";
import { World } from "../../sim/world.ts";
import { seededRandom } from "../../src/base/index.ts";
import { sampleOr } from "../support/bulk.ts";
import { seedsFrom } from "../support/seed.ts";
import { quietFleet, startFleet } from "./rollout-fleet.ts";
import { canaryKey, folder, Machine, settingsKey } from "./rollout-machine.ts";

for (const seed of seedsFrom(1, { count: sampleOr(2, 40) })) {
  test(`the invariants hold at every step, and a fix arrives, with seed ${seed}`, async () => {
    const world = new World(planOf(seed));
    const host = new SimClientHost(world, seededRandom(seed));
    for (const member of world.members) world.start(member);
    const names = world.members.map(({ name }) => `${name}:2379`);
    const fleet = await startFleet(host, {
      endpoints: names,
      atOnce: seed % 3 === 0 ? 2 : 1,
      count: 5,
    });
    const { etcd, machines, site } = fleet;
    const pick = <Item>(items: readonly Item[]): Item => items[host.source.below(items.length)]!;
    const send = (text: string, work: Promise<unknown>): void => {
      site.log.push(`${host.nowMs()} ${text}`);
      work.catch(() => {});
    };
    const put = (key: string, value: string): void =>
      send(`put ${value}`, etcd.put(key, value, { timeoutMs: 3000 }));
    world.faults.schedule();
    for (let round = 1; host.nowMs() < world.plan.healAtMs; round++) {
      const kind = pick(["good", "good", "bad", "bad", "late", "invalid"]);
      const busy = machines.find(({ isUp }) => !isUp) ?? pick(machines);
      const trying = machines.find(({ standing }) => standing === "trying") ?? busy;
      pick([
        () => put(settingsKey, `${kind} ${round}`),
        () => put(settingsKey, `${kind} ${round}`),
        () => put(canaryKey, `${kind} canary ${round}`),
        () => send("stop the canary", etcd.delete(canaryKey, { timeoutMs: 3000 })),
        () => send(`kill ${busy.name}`, Promise.resolve(busy.kill())),
        () => send(`stop ${trying.name}`, Promise.resolve(trying.stop())),
        () => machines.find(({ isRunning }) => !isRunning)?.start(),
        () => machines.find(({ isRunning }) => !isRunning)?.start(),
        () => machines.find(({ isRunning }) => !isRunning)?.start(),
        () => [...host.connections][host.source.below(host.connections.size + 1)]?.close(),
      ])();
      await fleet.runFor(host.source.below(3000));
    }
    world.heal();
    await fleet.until("the stops end", () =>
      machines.every(({ isRunning, isStopping }) => !isRunning || !isStopping),
    );
    for (const machine of machines) if (!machine.isRunning) machine.start();
    await fleet.runFor(5000);
    await fleet.write(etcd.delete(canaryKey, { idempotent: true }));
    await fleet.release("bad at last");
    await fleet.until("every program runs, and the change is held back", () =>
      machines.every(({ isUp, standing }) => isUp && ["held", "went-back"].includes(standing)),
    );
    await fleet.release("good at last");
    await fleet.allHave("good at last");
    const broken = pick(machines);
    broken.fault = "unhealthy";
    await fleet.runFor(9000);
    await fleet.release("good fix");
    await fleet.until("a broken machine does not hold the fix back", () =>
      machines.every((each) => each === broken || (each.isUp && each.loaded === "good fix")),
    );
    broken.fault = "none";
    await fleet.release("good again");
    await fleet.allHave("good again");
    await fleet.runFor(16_000);
    assert.deepEqual(await host.runUntil(etcd.list({ prefix: folder }).all()), []);
  });
}

test("a bad value reaches one machine, and a fix does not wait for its timeout", async () => {
  const fleet = await quietFleet();
  await fleet.release("bad 1");
  await fleet.runFor(20_000);
  assert.equal(fleet.triedBy("bad 1").length, 1);
  assert.deepEqual(fleet.machines.map(({ standing }) => standing).toSorted(), [
    "held",
    "held",
    "held",
    "held",
    "went-back",
  ]);
  await fleet.release("bad 2");
  await fleet.until("one tries it", () => fleet.triedBy("bad 2").length > 0);
  await fleet.release("good 3");
  await fleet.allHave("good 3");
  assert.deepEqual(fleet.triedBy("bad 2")[0]!.starts.slice(-2), ["bad 2", "good 3"]);
});

for (const isRestarted of [false, true])
  test(`a program that ends soon after its start holds the change back${isRestarted ? ", also if its renderer restarts" : ""}`, async () => {
    const fleet = await quietFleet(3);
    await fleet.release("late 1");
    await fleet.until("it starts", () => fleet.triedBy("late 1")[0]?.isUp === true);
    const [first] = fleet.triedBy("late 1");
    if (isRestarted) {
      first!.kill();
      first!.start();
    }
    await fleet.runFor(20_000);
    assert.deepEqual(fleet.triedBy("late 1"), [first]);
    assert.deepEqual([first!.loaded, first!.standing], ["good 0", "went-back"]);
  });

test("a crash loop holds the change back, although the checks miss some of its crashes", async () => {
  const options = { endpoints, atOnce: 1, count: 3, timeoutMs: 8000 };
  const fleet = await startFleet(startQuietWorld(1), options);
  await fleet.release("loop 1");
  await fleet.runFor(30_000);
  assert.equal(fleet.triedBy("loop 1").length, 1);
  assert.ok(fleet.machines.every(({ loaded }) => loaded === "good 0"));
});

for (const [kind, upMs] of Object.entries({ "is down": 0, "keeps restarting": 400 }))
  test(`a new program that ${kind} is starting until its timeout, and then not healthy`, async () => {
    const fleet = await quietFleet(1);
    const flapFor = async (ms: number): Promise<string[]> => {
      const standings = new Set<string>();
      for (let atMs = 0; atMs < ms; atMs += 100) {
        fleet.site.hasOutage = atMs % (upMs + 300) >= upMs;
        await fleet.runFor(100);
        standings.add(fleet.machines[0]!.standing);
      }
      return [...standings];
    };
    assert.ok(!(await flapFor(3500)).includes("unhealthy"));
    await flapFor(3500);
    assert.deepEqual(await flapFor(7000), ["unhealthy"]);
    fleet.site.hasOutage = false;
    await fleet.allHave("good 0");
  });

test("an outage during a turn does not let the waiting machines skip theirs", async () => {
  const options = { endpoints, atOnce: 1, count: 3, timeoutMs: 15_000 };
  const fleet = await startFleet(startQuietWorld(1), options);
  await fleet.release("bad 1");
  await fleet.until("one tries it", () => fleet.triedBy("bad 1").length > 0);
  fleet.site.hasOutage = true;
  await fleet.runFor(12_000);
  fleet.site.hasOutage = false;
  await fleet.runFor(12_000);
  assert.equal(fleet.triedBy("bad 1").length, 1);
  assert.ok(fleet.machines.every(({ isUp }) => isUp));
});

for (const [value, kept] of [
  ["bad 1", "good 0"],
  ["good 1", "good 1"],
] as const)
  test(`programs that get "${value}" during an outage have "${kept}" after it`, async () => {
    // All of them are down already, so all may restart at once.
    const fleet = await quietFleet(3, 3);
    await fleet.allHave("good 0");
    fleet.site.hasOutage = true;
    await fleet.runFor(9000);
    await fleet.release(value);
    await fleet.runFor(15_000);
    assert.equal(fleet.triedBy(value).length, 3);
    fleet.site.hasOutage = false;
    await fleet.runFor(8000);
    assert.ok(fleet.machines.every(({ isUp, loaded }) => isUp && loaded === kept));
  });

test("a machine that a change has broken for good holds it back, but not the fix", async () => {
  const fleet = await quietFleet(3);
  await fleet.release("bad 1");
  await fleet.until("one tries it", () => fleet.triedBy("bad 1").length > 0);
  const [victim] = fleet.triedBy("bad 1");
  victim!.fault = "gone";
  await fleet.runFor(15_000);
  assert.deepEqual(fleet.triedBy("bad 1"), [victim]);
  await fleet.release("bad 2");
  await fleet.until("a healthy one tries it", () => fleet.triedBy("bad 2").length === 2);
  fleet.triedBy("bad 2").find((each) => each !== victim)!.fault = "gone";
  await fleet.release("good 3");
  await fleet.until("the last one has the fix", () =>
    fleet.machines.some(({ isUp, loaded }) => isUp && loaded === "good 3"),
  );
});

test("a machine that fails with a key of its own holds back nobody, also after a restart", async () => {
  const fleet = await quietFleet(3);
  const [own, ...others] = fleet.machines;
  own!.ownKey = { value: "good", version: 1 };
  await fleet.allHave("good 0");
  own!.ownKey = { value: "bad key", version: 2 };
  for (const value of ["good 1", "good 2", "good 3"]) {
    await fleet.runFor(10_000);
    assert.equal(own!.standing, "went-back");
    // The others start later, so that they queue behind it.
    for (const machine of value === "good 2" ? fleet.machines : others) machine.kill();
    await fleet.release(value);
    if (!own!.isRunning) own!.start();
    await fleet.until("it tries", () => own!.loaded.endsWith(value));
    for (const machine of others) machine.start();
    await fleet.until("the others have it", () =>
      others.every(({ loaded, standing }) => loaded === value && standing === "healthy"),
    );
  }
});

test("a machine whose file was created empty starts during a hold", async () => {
  const fleet = await quietFleet(2);
  await fleet.release("good 1");
  await fleet.until("one tries it", () => fleet.triedBy("good 1").length > 0);
  fleet.triedBy("good 1")[0]!.fault = "gone";
  await fleet.until("it is held", () => fleet.machines.some(({ standing }) => standing === "held"));
  const added = new Machine(fleet.site, "added");
  added.file = added.loaded = "";
  added.start();
  await fleet.until("it runs", () => added.standing === "healthy", 15_000);
});

test("a machine that vanishes holds the change back, and goes back when it returns", async () => {
  const fleet = await quietFleet();
  await fleet.release("bad 1");
  await fleet.until("one tries it", () => fleet.triedBy("bad 1").length > 0);
  const [victim] = fleet.triedBy("bad 1");
  victim!.kill();
  await fleet.runFor(25_000);
  assert.deepEqual(fleet.triedBy("bad 1"), [victim]);
  victim!.start();
  await fleet.until("it runs again", () => victim!.isUp && victim!.standing === "went-back");
  assert.equal(victim!.loaded, "good 0");
});

test("a machine goes back while the cluster is unreachable", async () => {
  const fleet = await quietFleet(2);
  const { host } = fleet.site;
  await fleet.release("bad 1");
  await fleet.until("one tries it", () => fleet.triedBy("bad 1").length > 0);
  host.isReachable = false;
  for (const connection of host.connections) connection.close();
  await fleet.until("it runs again", () => fleet.machines.every(({ isUp }) => isUp), 12_000);
  host.isReachable = true;
  await fleet.runFor(25_000);
  assert.deepEqual(
    fleet.machines.flatMap(({ starts }) => starts),
    ["bad 1", "good 0"],
  );
});

test("a machine that has not read an undo yet does not try the change that it has held back", async () => {
  const fleet = await quietFleet(2);
  await fleet.release("bad 1");
  await fleet.runFor(20_000);
  fleet.machines.find(({ standing }) => standing === "held")!.readMs = 20_000;
  await fleet.runFor(1000);
  await fleet.release("good 0");
  await fleet.allHave("good 0");
  assert.equal(fleet.triedBy("bad 1").length, 1);
});

async function interrupt(value: string, count: number, isDue: (machine: Machine) => boolean) {
  const fleet = await quietFleet(count);
  await fleet.allHave("good 0");
  await fleet.release(value);
  await fleet.until("the moment of the stop", () => fleet.triedBy(value).some(isDue));
  const victim = fleet.triedBy(value).find(isDue)!;
  victim.stop();
  await fleet.until("it has stopped", () => !victim.isRunning);
  const others = fleet.machines.filter((each) => each !== victim);
  const allAre = (standing: string): Promise<void> =>
    fleet.until(`the others are ${standing}`, () =>
      others.every((each) => each.standing === standing),
    );
  return { ...fleet, victim, others, allAre };
}

test("a machine that is stopped after a check has passed goes back, and holds nothing", async () => {
  const { victim, others, allAre } = await interrupt("good 1", 3, ({ upMs }) => upMs > 500);
  assert.equal(victim.loaded, "good 0");
  await allAre("healthy");
  assert.ok(others.every(({ loaded }) => loaded === "good 1"));
});

test("a machine that is stopped before a check has passed holds the change, until one like it is healthy", async () => {
  const fleet = await interrupt("good 1", 3, ({ upMs }) => upMs < 0);
  await fleet.allAre("held");
  const add = async (name: string, role: string): Promise<void> => {
    const added = Object.assign(new Machine(fleet.site, name), { role, file: "", loaded: "" });
    added.start();
    await fleet.until("it runs", () => added.standing === "healthy");
    await fleet.runFor(12_000);
  };
  await add("worker", "another program");
  assert.ok(fleet.others.every(({ standing }) => standing === "held"));
  await add("replacement", "web");
  await fleet.allAre("healthy");
});

test("an interrupted attempt without a role, as 0.11.0 stored it, ends with a healthy machine of its name", async () => {
  const fleet = await quietFleet(2);
  const fields = { place: "gone", turn: "0", revision: 1, sources: {}, changed: [] };
  for (const name of ["web0", "other"]) {
    const attempt = { version: 1, name, ...fields, wasDown: false, failed: false };
    await fleet.release(JSON.stringify(attempt), `${folder}~attempt-${name}`);
  }
  await fleet.runFor(10_000);
  const left = fleet.etcd.list({ prefix: `${folder}~attempt-` }).all();
  await fleet.write(left);
  assert.deepEqual(
    (await left).map(({ key }) => key),
    [`${folder}~attempt-other`],
  );
});

test("a stop does not release a change that has failed a check, and neither does a replacement that fails", async () => {
  const fleet = await interrupt("late 1", 3, ({ upMs }) => upMs > 900);
  Object.assign(new Machine(fleet.site, "replacement"), { file: "", loaded: "" }).start();
  await fleet.runFor(30_000);
  assert.deepEqual(fleet.triedBy("late 1"), [fleet.victim]);
});

test("a machine that was healthy with a change earlier releases it when a later one vanishes", async () => {
  const fleet = await quietFleet(3);
  await fleet.release("good 1");
  const isSecond = (machine: Machine): boolean => machine.upMs < 0;
  await fleet.until("the second tries it", () => fleet.triedBy("good 1").length === 2);
  const victim = fleet.machines.find(isSecond)!;
  victim.kill();
  await fleet.until("the third has it", () => fleet.triedBy("good 1").length === 3);
});

test("without a health check, a program that still runs at its stop proves nothing", async () => {
  const fleet = await quietFleet(2);
  for (const machine of fleet.machines) {
    machine.kill();
    machine.hasHealthCheck = false;
    machine.start();
  }
  await fleet.release("late 1");
  await fleet.until("it runs", () => fleet.triedBy("late 1").some(({ upMs }) => upMs > 400));
  fleet.triedBy("late 1")[0]!.stop();
  await fleet.runFor(20_000);
  assert.equal(fleet.triedBy("late 1").length, 1);
});
