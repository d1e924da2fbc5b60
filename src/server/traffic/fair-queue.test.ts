import assert from "node:assert/strict";
import { test } from "node:test";
import { emptyBytes } from "../../base/index.ts";
import { FairQueue } from "./fair-queue.ts";
import { Client, Flow } from "./flow.ts";

class Rounds {
  readonly #due: (() => void)[] = [];
  readonly queue = new FairQueue({ nowMs: () => 0, later: (run) => void this.#due.push(run) });
  readonly served = new Map<Flow, number>();

  ask(flow: Flow, count: number, costMs: number, call = { ended: false }): void {
    const run = (): void => void this.served.set(flow, this.servedOf(flow) + 1);
    for (let at = 0; at < count; at++) {
      if (this.queue.admits(costMs)) run();
      else this.queue.enqueue(flow, call, costMs, run);
    }
  }

  servedOf(flow: Flow): number {
    return this.served.get(flow) ?? 0;
  }

  pass(rounds: number): void {
    for (let round = 0; round < rounds; round++) this.#due.splice(0).forEach((run) => run());
  }
}

const flowOf = (client = new Client("", "", 0)): Flow => new Flow(client, "", "Put", emptyBytes);

test("a storm under one prefix does not delay another prefix of the same client beyond one round", () => {
  const rounds = new Rounds();
  const events = flowOf();
  const leases = flowOf(events.client);
  rounds.ask(events, 10_000, 1 / 64);
  rounds.pass(5);
  rounds.ask(leases, 10, 1 / 64);
  rounds.pass(1);
  assert.deepEqual([rounds.servedOf(leases), rounds.servedOf(events)], [10, 7 * 128 - 10]);
});

test("clients get equal cost, however many connections they use and whatever their calls cost", () => {
  const rounds = new Rounds();
  rounds.ask(flowOf(), 1, 2);
  const [cheap, costly, wide] = [flowOf(), flowOf(), new Client("wide", "", 1)];
  const connections = Array.from({ length: 20 }, () => flowOf(wide));
  rounds.ask(cheap, 20_000, 0.01);
  rounds.ask(costly, 1000, 1);
  for (const flow of connections) rounds.ask(flow, 1000, 0.01);
  rounds.pass(100);
  const wideMs = connections.reduce((sum, flow) => sum + rounds.servedOf(flow) * 0.01, 0);
  const costs = [rounds.servedOf(cheap) * 0.01, rounds.servedOf(costly), wideMs];
  // Each of the 20 connections may be ahead by its turn of a quarter of a millisecond.
  assert.ok(Math.max(...costs) - Math.min(...costs) <= 20 * 0.25, String(costs));
});

test("a connection's small calls run together, so that their answers share a write", () => {
  const rounds = new Rounds();
  rounds.ask(flowOf(), 1, 2);
  const flows = Array.from({ length: 16 }, () => flowOf());
  for (const flow of flows) rounds.ask(flow, 16, 1 / 64);
  rounds.pass(1);
  assert.deepEqual([...new Set(flows.map((flow) => rounds.servedOf(flow)))], [16, 0]);
});

test("cancelled calls are dropped at no cost, and an empty queue admits at once again", () => {
  const rounds = new Rounds();
  const [flow, call] = [flowOf(), { ended: false }];
  rounds.ask(flow, 1000, 1, call);
  call.ended = true;
  rounds.pass(1);
  assert.deepEqual([rounds.servedOf(flow), rounds.queue.size, flow.client.waitingFlows], [2, 0, 0]);
  assert.ok(rounds.queue.admits(1));
});
