import assert from "node:assert/strict";
import { test } from "node:test";
import { Wait } from "./wait.ts";

const waits = (): {
  wait: Wait<string>;
  answers: string[];
  open: (s: number, ms: number) => object;
} => {
  const wait = new Wait<string>();
  const answers: string[] = [];
  return {
    wait,
    answers,
    open: (suffix, ms) => wait.open(suffix, ms, (outcome) => answers.push(`${suffix} ${outcome}`)),
  };
};

test("a caller is answered once, whatever comes later", () => {
  const { wait, answers } = waits();
  const waiting = wait.open(1, 0, (outcome) => answers.push(outcome));
  wait.settle(waiting, "applied");
  wait.settle(waiting, "again");
  wait.settleAll("stopped");
  assert.deepEqual(answers, ["applied"]);
  assert.equal(wait.size, 0);
});

test("callers who have waited too long are failed, oldest first, and younger ones keep waiting", () => {
  const { wait, answers, open } = waits();
  open(1, 0);
  open(2, 10);
  open(3, 20);
  wait.expire(10, () => "timeout");
  assert.deepEqual(answers, ["1 timeout", "2 timeout"]);
  assert.equal(wait.size, 1);
  wait.settle(wait.find(3)!, "applied");
  assert.deepEqual(answers.at(-1), "3 applied");
});

test("an unknown id finds no caller", () => {
  const { wait, answers, open } = waits();
  open(1, 0);
  assert.equal(wait.find(7), undefined);
  assert.deepEqual(answers, []);
  assert.equal(wait.size, 1);
});

test("a caller answered out of order leaves earlier ones waiting", () => {
  const { wait, answers, open } = waits();
  for (let suffix = 1; suffix <= 2000; suffix++) open(suffix, suffix);
  for (let suffix = 2000; suffix > 1; suffix -= 2) wait.settle(wait.find(suffix)!, "applied");
  assert.equal(wait.size, 1000);
  wait.expire(Infinity, () => "timeout");
  assert.equal(wait.size, 0);
  assert.equal(answers.filter((text) => text.endsWith("timeout")).length, 1000);
  assert.equal(new Set(answers).size, 2000);
});

test("a caller may open the next request from its callback", () => {
  const { wait, answers, open } = waits();
  wait.open(1, 0, () => open(2, 5));
  wait.expire(0, () => "timeout");
  assert.equal(wait.size, 1);
  wait.settleAll("stopped");
  assert.deepEqual(answers, ["2 stopped"]);
});
