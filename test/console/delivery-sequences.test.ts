// Runs real renderers through random events, and compares each green count with what their programs have loaded.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { describe, test } from "node:test";
import { sampleOr } from "../bulk.ts";
import { backingKind } from "../e2e/server-process.ts";
import { fc } from "../fast-check.ts";
import type { Job } from "../operations/render-workspace.ts";
import { seedsFrom } from "../seed.ts";
import { untilTrue } from "../until.ts";
import { type Answer, reportOf, startFleet } from "./fleet.ts";

const kinds = [
  "change",
  "kill",
  "stop",
  "start",
  "render",
  "overwrite",
  "refuse",
  "break",
  "fix",
  "compact",
  "dismiss",
] as const;
type EventKind = (typeof kinds)[number];
type Event = readonly [kind: EventKind, machine: number];

interface Machine {
  readonly name: string;
  job: Job | undefined;
  isCounted: boolean;
}

const rowsWithChange = ({ delivered, exceptions }: Answer) => [
  ...delivered.rows,
  ...exceptions.rows.filter(({ state }) => state === "no-effect"),
];

class Sequence {
  readonly #fleet: Awaited<ReturnType<typeof startFleet>>;
  readonly #machines = ["web0", "web1", "web2"].map((name): Machine => ({
    name,
    job: undefined,
    isCounted: false,
  }));
  #value = 1;
  #revision = 2;
  greenCount = 0;

  constructor(fleet: Awaited<ReturnType<typeof startFleet>>) {
    this.#fleet = fleet;
  }

  /** Checks the count after each event, and then repairs every machine, which must make it green. */
  async run(events: readonly Event[]): Promise<void> {
    for (const [kind, index] of events) {
      await this.#apply(kind, this.#machines[index]!);
      await untilTrue(`the count after ${kind} ${index}`, async () =>
        this.#isSettled(await this.#check()),
      );
    }
    for (const machine of this.#machines)
      for (const kind of ["fix", "start"] as const) await this.#apply(kind, machine);
    await untilTrue("all machines", async () => (await this.#check()).counts.having === 3);
  }

  async #apply(kind: EventKind, machine: Machine): Promise<unknown> {
    const fleet = this.#fleet;
    const { name, job } = machine;
    switch (kind) {
      case "change":
        // The values repeat, so that content also returns to what a program once had.
        this.#value = (this.#value + 1) % 3;
        return (this.#revision = await fleet.put("prod/a", String(this.#value)));
      case "kill":
        machine.job = undefined;
        return job && fleet.kill(job, name);
      case "stop":
        machine.job = undefined;
        machine.isCounted &&= job === undefined;
        job?.child.kill("SIGTERM");
        return job?.status;
      case "start": {
        const load = `! test -e ${name}.down && cp ${name}.env ${name}.new && mv ${name}.new ${name}.loaded`;
        const check = `! test -e ${name}.refuse`;
        // A renderer exits if its first check fails.
        if (job === undefined) rmSync(fleet.space.path(`${name}.refuse`), { force: true });
        machine.job ??= fleet.render(name, `prod/ --check '${check}' --reload '${load}'`);
        machine.isCounted = true;
        return untilTrue("a report", async () => (await reportOf(fleet.etcd, name)) !== undefined);
      }
      case "render":
        return fleet.space.run(`quorate render prod/ -o ${name}.env`);
      case "overwrite":
        return this.#overwrite(machine);
      case "refuse":
        return fleet.space.write(`${name}.refuse`, "");
      case "break":
        return fleet.space.write(`${name}.down`, "");
      case "fix":
        for (const flag of ["down", "refuse"])
          rmSync(fleet.space.path(`${name}.${flag}`), { force: true });
        return job?.child.kill("SIGHUP");
      case "compact":
        return fleet.compact();
      case "dismiss": {
        if (job !== undefined || !machine.isCounted) return undefined;
        machine.isCounted = false;
        const { rows } = (await fleet.look(this.#revision)).exceptions;
        return fleet.dismiss(rows.find((row) => row.name === name)!.dismissal);
      }
    }
  }

  /** Somebody makes an up-to-date program load other content. The count may be wrong until the next poll. */
  async #overwrite({ name, job }: Machine): Promise<void> {
    const { space, look } = this.#fleet;
    const isDelivered = async (): Promise<boolean> =>
      rowsWithChange(await look(this.#revision)).some((row) => row.name === name);
    if (job === undefined || !(await isDelivered())) return;
    const other = "A=other\n";
    for (const file of ["loaded", "env"]) space.write(`${name}.${file}`, other);
    job.child.kill("SIGHUP");
    await untilTrue(
      `${name} is reloaded or no longer counts as delivered`,
      async () => space.read(`${name}.loaded`) !== other || !(await isDelivered()),
    );
    job.child.kill("SIGHUP");
  }

  async #check(): Promise<Answer> {
    const answer = await this.#fleet.look(this.#revision);
    const counted = this.#machines.filter(({ isCounted }) => isCounted);
    assert.equal(answer.counts.machines, counted.length);
    const having = answer.isGreen ? counted : rowsWithChange(answer);
    for (const { name } of having)
      assert.equal(this.#fleet.space.read(`${name}.loaded`), `A=${this.#value}\nB=1\n`, name);
    if (answer.isGreen) this.greenCount++;
    return answer;
  }

  #isSettled({ exceptions }: Answer): boolean {
    return exceptions.rows.every(({ state }) => state !== "waiting");
  }
}

/** Every seed begins with the sequences that are most likely to give a wrong green count. */
const forced: readonly (readonly EventKind[])[] = [
  [],
  ["stop", "change", "render", "start"],
  ["kill", "change", "compact", "dismiss"],
  ["break", "change", "kill", "render", "start"],
  ["break", "overwrite"],
  ["refuse", "overwrite", "render"],
];

describe("a green count means that every machine has reloaded", { concurrency: 2 }, () => {
  for (const seed of seedsFrom(1, { count: sampleOr(1, 2) }))
    test(`seed ${seed}`, async () => {
      await using fleet = await startFleet(backingKind);
      const sequence = new Sequence(fleet);
      for (const round of forced) await sequence.run(round.map((kind) => [kind, 0]));
      const event = fc.tuple(fc.constantFrom("change", ...kinds), fc.nat(2));
      const round = fc.array(event, { minLength: 8, maxLength: 8 });
      for (const events of fc.sample(round, { seed, numRuns: 5, unbiased: true }))
        await sequence.run(events);
      assert.ok(sequence.greenCount >= forced.length);
    });
});
