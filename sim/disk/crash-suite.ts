// Enumerates power losses during short sequences of WAL calls, and checks the disk states they can
// leave. The scope is large enough to expose the WAL mutants.
import { callSequences, enumerateWalCrashes, walCalls, type WalCall } from "./wal-crash.ts";

const sizes = { segmentBytes: 2048 };
const largeWriteBytes = 1024;
/** Longer sequences, which fill a segment and start the next. */
const long: readonly (readonly WalCall[])[] = [
  ["save large", "save large", "save large", "reopen", "save large", "save large", "save one"],
  ["save many", "save large", "snapshot", "reopen", "overwrite", "save large", "reopen", "vote"],
  ["save large", "save large", "reopen", "save large", "reopen", "save many", "save large"],
];

/**
 * Returns the number of states checked, or throws at the first bad one. `scale` multiplies the
 * number of random histories and states that CI uses.
 */
export function runCrashSuite(scale = 1): number {
  let states = 0;
  for (const calls of callSequences(2)) {
    states += enumerateWalCrashes({ calls, seed: 1, statesPerLoss: 64, ...sizes });
  }
  for (const calls of long) {
    for (let seed = 1; seed <= 20 * scale; seed++) {
      states += enumerateWalCrashes({ calls, seed, statesPerLoss: 16, ...sizes });
    }
  }
  for (let seed = 1; seed <= 20 * scale; seed++) {
    const calls = walCalls.flatMap((call) => [call, walCalls[seed % walCalls.length]!]);
    states += enumerateWalCrashes({ calls, seed, statesPerLoss: 8, ...sizes });
    states += enumerateWalCrashes({ calls, seed, statesPerLoss: 8, ...sizes, largeWriteBytes });
  }
  return states;
}
