// The playground's cluster. Timers are etcd's defaults. Links and disks are slow enough to watch.
import { type BytesPlan, faultlessNetwork, type Plan } from "../../../sim/index.ts";
import type { PlayPlan } from "./actions.ts";

export const linkMs = 30;
export const slowLinkMs = 300;
export const clientLinkMs = 20;
export const electionMs = 1000;
/** The log keeps few entries, so that a dozen puts leave a follower in need of a snapshot. */
export const catchUpEntries = 6;

export const bytesPlan: BytesPlan = {
  splitPpm: 0,
  windowBytes: 1 << 20,
  sendBufferBytes: 65_536,
  refusePpm: 0,
  halfOpenPpm: 0,
  readTimeoutMs: 5000,
  writeTimeoutMs: 5000,
  postTimeoutMs: 5000,
  snapshotStallMs: 5000,
};

/** The simulator's plan for these members. It has no load or faults, because the person adds them. */
export const simulatorPlan = ({ members, seed }: PlayPlan): Plan => ({
  version: 1,
  seed,
  members,
  healAtMs: Infinity,
  endMs: Infinity,
  features: [],
  cluster: {
    heartbeatMs: 100,
    electionMs,
    preVote: true,
    snapshotCount: 19,
    catchUpEntries,
    segmentBytes: 65_536,
    compactionSleepMs: 10,
    watchProgressMs: 600_000,
    clockRates: [],
  },
  network: { ...faultlessNetwork, delayUsMin: linkMs * 1000, delayUsMax: (linkMs + 1) * 1000 },
  disk: { syncUsMin: 7000, syncUsMax: 9000, slowSyncPpm: 0 },
  ops: [],
  streams: [],
  faults: [],
});
