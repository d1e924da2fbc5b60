import { assert, wasmModule } from "../../../base/index.ts";
import { wasmBytes } from "./page-sum.wasm.ts";

const [primeA, primeB, primeC] = [0x9e3779b1, 0x85ebca77, 0xc2b2ae3d];
const laneCount = 4;
const stepWordsMax = 4096;

const { memory, run } = wasmModule(wasmBytes);
/** The lanes, followed by the words of one step. */
const held = new Uint32Array(memory.buffer);

/**
 * Returns a non-zero 32-bit checksum of words[from, from + count). `count` is a multiple of 4. It
 * uses four lanes, like xxHash32. Each step is a bijection of its lane, so damage to one word, such
 * as a bit flip, always shows. The seed is the position of the words.
 */
export function wordSum(seed: number, words: Uint32Array, from: number, count: number): number {
  held[0] = seed + primeA;
  held[1] = seed + primeB;
  held[2] = seed;
  held[3] = seed - primeA;
  const end = from + count;
  assert(count % laneCount === 0 && end <= words.length, "the words fill all lanes", from, count);
  for (let at = from; at < end; at += stepWordsMax) {
    const step = words.subarray(at, Math.min(end, at + stepWordsMax));
    held.set(step, laneCount);
    run(4 * laneCount, 4 * (laneCount + step.length));
  }
  let sum = mixed(held[0]);
  for (let lane = 1; lane < laneCount; lane++) sum = mixed(Math.imul(sum, primeB) + held[lane]!);
  sum >>>= 0;
  return sum === 0 ? 1 : sum;
}

function mixed(value: number): number {
  let mixing = Math.imul(value ^ (value >>> 15), primeB);
  mixing = Math.imul(mixing ^ (mixing >>> 13), primeC);
  return mixing ^ (mixing >>> 16);
}
