import assert from "node:assert/strict";
import { test } from "node:test";
import { emptyBytes } from "../../base/index.ts";
import type { ServerCall } from "../../io/grpc/index.ts";
import { FairQueue } from "./fair-queue.ts";
import { Client, Flow } from "./flow.ts";
import { WriteWindow } from "./write-window.ts";

class Rounds {
  readonly #due: (() => void)[] = [];
  /** Calls that have begun and are not answered. */
  pending: { ended: boolean }[] = [];
  isNearBacklog = false;
  readonly queue: FairQueue;
  readonly served = new Map<Flow, number>();

  constructor({ hasWindow = false } = {}) {
    const later = (run: () => void): void => void this.#due.push(run);
    const window = hasWindow
      ? new WriteWindow(
          () => this.pending.length,
          () => this.isNearBacklog,
        )
      : undefined;
    this.queue = new FairQueue({ nowMs: () => 0, later, after: () => () => {} }, window);
  }

  ask(
    flow: Flow,
    count: number,
    costMs: number,
    call = { ended: false },
    request = emptyBytes,
  ): void {
    const handle = (): void => {
      this.served.set(flow, this.servedOf(flow) + 1);
      this.pending.push(call);
    };
    flow.costOf = () => costMs;
    for (let at = 0; at < count; at++)
      this.queue.begin(flow, call as ServerCall, { handle }, request);
  }

  servedOf(flow: Flow): number {
    return this.served.get(flow) ?? 0;
  }

  pass(rounds: number): void {
    for (let round = 0; round < rounds; round++) this.#due.splice(0).forEach((run) => run());
  }
}

function flowOf(client = new Client("", "", 0), { isLight = false } = {}): Flow {
  const flow = new Flow(client, "", "Put", emptyBytes);
  flow.group.isLight = isLight;
  return flow;
}

test("a storm under one prefix does not delay another prefix of the same client beyond one round", () => {
  const rounds = new Rounds();
  const events = flowOf();
  const leases = flowOf(events.client);
  rounds.ask(events, 10_000, 1 / 64);
  rounds.pass(5);
  rounds.ask(leases, 10, 1 / 64);
  rounds.pass(1);
  assert.deepEqual([rounds.servedOf(leases), rounds.servedOf(events)], [10, 7 * 64 - 10]);
});

test("clients get equal cost, however many connections they use and whatever their calls cost", () => {
  const rounds = new Rounds();
  rounds.ask(flowOf(), 1, 2);
  const [cheap, costly, wide] = [flowOf(), flowOf(), new Client("wide", "", 1)];
  const connections = Array.from({ length: 20 }, () => flowOf(wide));
  rounds.ask(cheap, 20_000, 0.01);
  rounds.ask(costly, 1000, 1);
  for (const flow of connections) rounds.ask(flow, 1000, 0.01);
  rounds.pass(200);
  const wideMs = connections.reduce((sum, flow) => sum + rounds.servedOf(flow) * 0.01, 0);
  const costs = [rounds.servedOf(cheap) * 0.01, rounds.servedOf(costly), wideMs];
  assert.ok(Math.max(...costs) - Math.min(...costs) <= 1.5, String(costs));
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
  assert.deepEqual([rounds.servedOf(flow), rounds.queue.size], [1, 0]);
  rounds.ask(flow, 1, 1);
  assert.equal(rounds.servedOf(flow), 2);
});

test("light calls pass the queue, up to a round's cost and until their flow has cost much", () => {
  const rounds = new Rounds();
  const light = flowOf(undefined, { isLight: true });
  rounds.ask(flowOf(), 1000, 1);
  rounds.ask(light, 100, 1 / 64);
  assert.equal(rounds.servedOf(light), 64);
  rounds.pass(10);
  light.readMs += 10;
  rounds.ask(light, 1, 1 / 64);
  assert.equal(rounds.servedOf(light), 100);
});

test("heavy writes wait while many proposals or bytes are pending, and a light one does not", () => {
  for (const [bytes, pendingMax] of [
    [10, 256],
    [256 * 1024, 4],
  ] as const) {
    const rounds = new Rounds({ hasWindow: true });
    const [heavy, light] = [flowOf(), flowOf(undefined, { isLight: true })];
    rounds.ask(heavy, 3 * pendingMax, 1 / 64, undefined, new Uint8Array(bytes));
    rounds.pass(20);
    rounds.ask(light, 1, 1 / 64);
    assert.deepEqual([rounds.servedOf(heavy), rounds.servedOf(light)], [pendingMax, 1]);
    rounds.pending = [];
    rounds.queue.wake();
    rounds.pass(20);
    assert.equal(rounds.servedOf(heavy), 2 * pendingMax);
  }
});

test("heavy writes leave the end of the database's backlog to light ones", () => {
  const rounds = new Rounds({ hasWindow: true });
  const [heavy, light] = [flowOf(), flowOf(undefined, { isLight: true })];
  rounds.isNearBacklog = true;
  rounds.ask(heavy, 3, 1 / 64);
  rounds.ask(light, 1, 1 / 64);
  assert.deepEqual([rounds.servedOf(heavy), rounds.servedOf(light)], [0, 1]);
  rounds.isNearBacklog = false;
  rounds.queue.wake();
  rounds.pass(1);
  assert.equal(rounds.servedOf(heavy), 3);
});

test("a draining queue runs empty, although its window stays full", () => {
  const rounds = new Rounds({ hasWindow: true });
  const heavy = flowOf();
  rounds.ask(heavy, 1000, 1 / 64);
  rounds.pass(20);
  assert.equal(rounds.queue.size, 1000 - 256);
  rounds.queue.isDraining = true;
  rounds.queue.wake();
  rounds.pass(1);
  assert.deepEqual([rounds.queue.size, rounds.servedOf(heavy)], [0, 1000]);
});
