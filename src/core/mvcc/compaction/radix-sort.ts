// Sorts millions of 32-bit items by a number, in steps that fit a budget. A native sort cannot be paused.
import type { Budget, Job } from "../../../base/index.ts";

const radix = 2048;
const itemsPerUnit = 32;

/** Calls `work` for consecutive ranges that cover [0, count), and pauses whenever the budget is used up. */
export function* inRanges(
  count: number,
  budget: Budget,
  work: (from: number, to: number) => void,
): Job {
  for (let from = 0; from < count;) {
    if (budget.left <= 0) yield* budget.pause();
    const to = Math.min(count, from + Math.ceil(budget.left) * itemsPerUnit);
    work(from, to);
    budget.left -= Math.floor((to - from) / itemsPerUnit);
    from = to;
  }
}

/**
 * Returns the items in ascending order of `keyOf`, which must give a safe integer. Items with equal keys keep
 * their order. The result may reuse the memory of `items`.
 */
export function* radixSort(
  items: Uint32Array,
  keyOf: (item: number) => number,
  budget: Budget,
): Job<Uint32Array> {
  const range = { least: Infinity, most: -Infinity };
  yield* inRanges(items.length, budget, (from, to) => {
    for (let at = from; at < to; at++) {
      const key = keyOf(items[at]!);
      if (key < range.least) range.least = key;
      if (key > range.most) range.most = key;
    }
  });
  let sorted = items;
  let spare: Uint32Array | undefined;
  for (let place = 1; place <= range.most - range.least; place *= radix) {
    const target = spare ?? new Uint32Array(items.length);
    const digitOf = (item: number): number =>
      Math.floor((keyOf(item) - range.least) / place) % radix;
    yield* distribute(sorted, target, digitOf, budget);
    spare = sorted;
    sorted = target;
  }
  return sorted;
}

/** Copies the items to `target`, ordered by one digit. */
function* distribute(
  items: Uint32Array,
  target: Uint32Array,
  digitOf: (item: number) => number,
  budget: Budget,
): Job {
  const starts = new Uint32Array(radix + 1);
  yield* inRanges(items.length, budget, (from, to) => {
    for (let at = from; at < to; at++) starts[digitOf(items[at]!) + 1]!++;
  });
  for (let digit = 1; digit < radix; digit++) starts[digit]! += starts[digit - 1]!;
  yield* inRanges(items.length, budget, (from, to) => {
    for (let at = from; at < to; at++) target[starts[digitOf(items[at]!)]!++] = items[at]!;
  });
}
