// What becomes of a canary while machines take changes in turns.
import assert from "node:assert/strict";
import { test } from "node:test";
import { endpoints, startQuietWorld } from "../../sim/client/quiet-world.ts";
import { op } from "../../src/client/index.ts";
import { sampleOr } from "../support/bulk.ts";
import { seedsFrom } from "../support/seed.ts";
import { quietFleet, startFleet } from "./rollout-fleet.ts";
import { approvedKey, canaryKey, Machine, settingsKey } from "./rollout-machine.ts";

for (const seed of seedsFrom(1, { count: sampleOr(6, 40) }))
  test(`programs that need their canary have it after any failed change, with seed ${seed}`, async () => {
    const host = startQuietWorld(seed);
    const fleet = await startFleet(host, { endpoints, atOnce: 1, count: 2 });
    const { etcd, machines, site } = fleet;
    const value = "good canary";
    await fleet.release(value, canaryKey);
    await fleet.runFor(12_000);
    Object.assign(site, { hasOutage: true, cure: "canary" });
    const mishaps: Record<string, () => unknown> = {
      "a bad change": () => fleet.release(`bad ${host.nowMs()}`),
      "a change that fails the check": () => fleet.release(`invalid ${host.nowMs()}`),
      "a bad change of the approved key": () => site.approved && fleet.release("bad", approvedKey),
      "an undo": () => {
        const approved = site.approved ? [op.put(approvedKey, value)] : [];
        return fleet.write(
          etcd
            .txn()
            .then(op.put(settingsKey, "good 0"), ...approved)
            .commit(),
        );
      },
      "a new start of the canary": () => site.approved ?? fleet.release(value, canaryKey),
      "a restart": () => machines.forEach((machine) => [machine.kill(), machine.start()]),
      "the approval": async () => {
        const stopped = machines.filter(() => host.source.below(2) === 0);
        for (const machine of stopped) machine.kill();
        site.approved = value;
        await fleet.write(
          etcd.txn().then(op.put(approvedKey, value), op.delete(canaryKey)).commit(),
        );
        for (const machine of stopped) machine.start();
      },
    };
    const names = Object.keys(mishaps);
    for (let round = 0; round < 8; round++) {
      const name = names[round === 0 ? 0 : host.source.below(names.length)]!;
      site.log.push(`${host.nowMs()} ${name}`);
      await mishaps[name]!();
      await fleet.runFor(14_000);
      // Only the trial of a bad change may take the canary from a program, and only for its turn.
      for (const { starts, loaded } of machines) {
        const without = starts.filter((each) => !/canary|^bad/.test(each));
        assert.deepEqual([without, /^good.*canary/.test(loaded)], [[], true], site.log.join("\n"));
      }
    }
  });

test("a failed canary does not keep a stored change from its machines", async () => {
  const fleet = await quietFleet(3);
  await fleet.release("bad canary", canaryKey);
  await fleet.runFor(10_000);
  await fleet.release("good 1");
  await fleet.allHave("good 1");
  assert.deepEqual(
    fleet.machines.flatMap(({ starts }) => starts).filter((each) => each.startsWith("bad")),
    ["bad canary on good 0"],
  );
});

for (const count of [2, 4])
  test(`a bad change takes no earlier one from the canaries among ${count} machines`, async () => {
    const fleet = await quietFleet(count);
    const canaries = fleet.machines.slice(0, 2);
    const haveCanaryOn = (value: string): Promise<void> =>
      fleet.until(`the canary runs on ${value}`, () =>
        canaries.every(({ isUp, loaded }) => isUp && loaded === `good canary on ${value}`),
      );
    await fleet.release("good canary", canaryKey);
    await haveCanaryOn("good 0");
    await fleet.runFor(3000);
    await fleet.release("good 1");
    await haveCanaryOn("good 1");
    await fleet.runFor(10_000);
    await fleet.release("bad 2");
    await fleet.runFor(30_000);
    const starts = fleet.machines.flatMap((each) => each.starts);
    assert.deepEqual(
      starts.filter((each) => each.startsWith("bad")),
      ["bad 2"],
    );
    assert.ok(fleet.machines.every(({ isUp, loaded }) => isUp && loaded.endsWith("good 1")));
    await fleet.release("good 3");
    await haveCanaryOn("good 3");
  });

test("a canary that starts during a hold waits for its end", async () => {
  const fleet = await quietFleet(2);
  await fleet.release("bad 1");
  await fleet.runFor(20_000);
  await fleet.release("good canary", canaryKey);
  await fleet.runFor(10_000);
  assert.ok(fleet.machines.every((each) => each.loaded === "good 0" && !each.hasRefusedCanary));
  await fleet.release("good 2");
  await fleet.until("they have the canary", () =>
    fleet.machines.every(({ isUp, loaded }) => isUp && loaded === "good canary on good 2"),
  );
});

test("a new machine that starts during a canary has settings to go back to", async () => {
  const fleet = await quietFleet(0);
  await fleet.release("good canary", canaryKey);
  const added = new Machine(fleet.site, "added", { takesCanary: true });
  added.file = added.loaded = "";
  added.start();
  await fleet.until("it has the canary", () => added.isUp && added.loaded.includes("canary"));
  await fleet.runFor(3000);
  await fleet.release("bad 1");
  await fleet.runFor(20_000);
  assert.deepEqual([added.isUp, added.loaded], [true, "good canary on good 0"]);
});

test("a stored change does not hide that a canary was failing", async () => {
  const fleet = await quietFleet(1);
  const [machine] = fleet.machines;
  await fleet.release("bad canary", canaryKey);
  await fleet.until("it tries it", () => machine!.loaded.startsWith("bad"));
  await fleet.release("bad 1");
  await fleet.runFor(20_000);
  assert.deepEqual([machine!.loaded, machine!.hasRefusedCanary], ["good 0", true]);
});

for (const isRepeated of [false, true])
  test(`a canary that has passed survives two stored changes in a row${isRepeated ? ", also if it was started again" : ""}`, async () => {
    const fleet = await quietFleet(1);
    const [machine] = fleet.machines;
    const has = (value: string) => fleet.until(value, () => machine!.loaded === value);
    for (let starts = isRepeated ? 2 : 1; starts > 0; starts--) {
      await fleet.release("good canary", canaryKey);
      await fleet.runFor(10_000);
    }
    await fleet.release("good 1");
    await has("good canary on good 1");
    await fleet.release("good 2");
    await has("good canary on good 2");
  });

test("a canary that has passed survives a failed check at a stored change", async () => {
  const fleet = await quietFleet(1);
  await fleet.release("good canary", canaryKey);
  await fleet.runFor(10_000);
  fleet.site.hasOutage = true;
  // One check fails.
  await fleet.runFor(1050);
  await fleet.release("good 1");
  await fleet.until("it reads the change", () => fleet.machines[0]!.standing !== "canary");
  fleet.site.hasOutage = false;
  await fleet.until("it runs again", () => fleet.machines[0]!.loaded === "good canary on good 1");
});

test("a canary waits for a change that was undone during its trial", async () => {
  const fleet = await quietFleet(1);
  const [machine] = fleet.machines;
  await fleet.allHave("good 0");
  await fleet.release("good 1");
  await fleet.until("it starts", () => machine!.loaded === "good 1" && machine!.isUp);
  await fleet.release("good 0");
  await fleet.release("good canary", canaryKey);
  await fleet.runFor(15_000);
  assert.deepEqual(machine!.starts, ["good 1", "good 0", "good canary on good 0"]);
});

for (const downMs of [0, 9000])
  test(`a program that has been down for ${downMs} ms takes a canary only when it is healthy again`, async () => {
    const fleet = await quietFleet(2);
    await fleet.allHave("good 0");
    fleet.site.hasOutage = true;
    await fleet.runFor(downMs);
    await fleet.release("good canary", canaryKey);
    await fleet.runFor(15_000);
    assert.deepEqual(
      fleet.machines.map(({ starts, standing }) => [starts, standing]),
      fleet.machines.map(() => [[], "unhealthy"]),
    );
    fleet.site.hasOutage = false;
    await fleet.until("they have the canary", () =>
      fleet.machines.every(({ isUp, loaded }) => isUp && loaded === "good canary on good 0"),
    );
  });

test("a stored change reaches the programs that are down while a canary waits for them", async () => {
  const fleet = await quietFleet(2, 2);
  await fleet.allHave("good 0");
  Object.assign(fleet.site, { hasOutage: true, cure: "fix" });
  await fleet.runFor(9000);
  await fleet.release("good canary", canaryKey);
  await fleet.runFor(5000);
  await fleet.release("good fix");
  await fleet.until("they have both", () =>
    fleet.machines.every(({ isUp, loaded }) => isUp && loaded === "good canary on good fix"),
  );
});

test("a machine keeps its canary while a change is held back, but not after the canary's end", async () => {
  const fleet = await quietFleet(2);
  const loaded = (): string[] => fleet.machines.map((each) => each.loaded).toSorted();
  await fleet.release("good canary", canaryKey);
  await fleet.runFor(12_000);
  // From now on, the programs are healthy only with the canary.
  Object.assign(fleet.site, { hasOutage: true, cure: "canary" });
  await fleet.release("good 1");
  await fleet.runFor(25_000);
  assert.deepEqual(loaded(), ["good canary on good 0", "good canary on good 0"]);
  assert.deepEqual(fleet.machines.map(({ standing }) => standing).toSorted(), [
    "held",
    "went-back",
  ]);
  await fleet.write(fleet.etcd.delete(canaryKey));
  await fleet.until("both go back, in turns", () => loaded().join() === "good 0,good 0", 9000);
});

test("a canary does not begin while the program is down after the last one", async () => {
  const fleet = await quietFleet(1);
  const [machine] = fleet.machines;
  await fleet.release("good canary", canaryKey);
  await fleet.runFor(10_000);
  fleet.site.hasOutage = true;
  await fleet.until("it goes back", () => machine!.loaded === "good 0");
  await fleet.release("good other canary", canaryKey);
  await fleet.runFor(15_000);
  assert.deepEqual(machine!.starts, ["good canary on good 0", "good 0"]);
});

for (const change of ["bad 1", "good 1"])
  test(`an undo during the trial of "${change}" leads back to the canary`, async () => {
    const fleet = await quietFleet(1);
    const [machine] = fleet.machines;
    await fleet.release("good canary", canaryKey);
    await fleet.runFor(10_000);
    await fleet.release(change);
    const isGood = change.startsWith("good");
    await fleet.until("it tries", () => machine!.loaded === change && machine!.isUp === isGood);
    await fleet.release("good 0");
    await fleet.runFor(15_000);
    // A program that was healthy without its canary takes the undo like any other change.
    const undo = isGood ? ["good 0"] : [];
    assert.deepEqual(machine!.starts.slice(1), [change, ...undo, "good canary on good 0"]);
  });
