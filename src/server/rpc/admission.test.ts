import assert from "node:assert/strict";
import { test } from "node:test";
import type { ServerCall } from "../../io/grpc/index.ts";
import { Admission, type AnswerNeeds, type Permit } from "./admission.ts";
import { budgetBytesFor } from "./memory-budget.ts";

const MiB = 1024 * 1024;
const budget = 128 * MiB;

function setUp(): {
  admission: Admission;
  started: { client: string; permit: Permit }[];
  ask: (client: string, needs?: AnswerNeeds) => ServerCall;
  settle: () => void;
} {
  const due: (() => void)[] = [];
  const admission = new Admission(budget, { nowMs: () => 0, later: (run) => void due.push(run) });
  const started: { client: string; permit: Permit }[] = [];
  const accounts = new Map<string, object>();
  const settle = (): void => {
    while (due.length > 0) due.shift()!();
  };
  const ask = (client: string, needs: AnswerNeeds = { kind: "read", bytes: 0 }): ServerCall => {
    const usage = accounts.get(client) ?? { waitMs: 0, isLight: client === "light" };
    accounts.set(client, usage);
    const call = { usage, ended: false } as unknown as ServerCall;
    admission.admit(call, needs, (permit) => started.push({ client, permit }));
    settle();
    return call;
  };
  return { admission, started, ask, settle };
}

test("two reads scan at once, clients take turns, and a light one does not wait", () => {
  const { admission, started, ask, settle } = setUp();
  for (const client of ["a", "a", "a", "a", "a", "b", "b", "light"]) ask(client);
  assert.deepEqual(
    started.map(({ client }) => client),
    ["a", "a", "light"],
  );
  for (const { permit } of started) {
    permit.release();
    settle();
  }
  assert.equal(started.map(({ client }) => client).join(" "), "a a light a b a b a");
  assert.deepEqual([admission.reservedBytes, admission.waiting], [0, 0]);
});

test("answers that a thousand clients do not read stay within the budget, and leave some free", () => {
  const { admission, started, ask, settle } = setUp();
  for (let client = 0; client < 1000; client++) ask(String(client));
  for (const { permit } of started) {
    permit.shrink(permit.heldBytesMax);
    settle();
  }
  assert.ok(admission.isShort);
  ask("light");
  assert.equal(started.at(-1)!.client, "light");
  assert.ok(admission.reservedBytes <= budget);
});

test("a cancelled call leaves the queue and never starts", () => {
  const { admission, started, ask, settle } = setUp();
  const calls = ["a", "a", "a"].map((client) => ask(client));
  calls[2]!.onCancel!("reset");
  started[0]!.permit.release();
  settle();
  assert.deepEqual([started.length, admission.waiting], [2, 0]);
});

test("an answer that needs more than the budget runs alone, and is not overtaken", () => {
  const { started, ask, settle } = setUp();
  ask("a");
  ask("huge", { kind: "read", bytes: 2 * budget });
  ask("b");
  assert.equal(started.length, 1);
  started[0]!.permit.release();
  settle();
  assert.deepEqual(
    started.map(({ client }) => client),
    ["a", "huge"],
  );
  assert.equal(started[1]!.permit.grow(1), false);
});

test("the budget is a quarter of the memory limit, within bounds", () => {
  const budgets = [128, 512, 1024, 65_536].map((limit) => budgetBytesFor(limit * MiB) / MiB);
  assert.deepEqual(budgets, [64, 128, 256, 320]);
});
