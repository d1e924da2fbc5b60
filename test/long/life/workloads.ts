// Client workloads. Each repeats through connection losses and restarts.
import { setTimeout as pause } from "node:timers/promises";
import { connect, type ConnectOptions, type Etcd } from "../../../src/client/index.ts";

type Round = (etcd: Etcd, round: number) => Promise<unknown>;

const keys = 200;
const ttlSeconds = 5;

/** The workloads by name. Each has its own client. */
export const workloads: Readonly<Record<string, Round>> = {
  writes: (etcd, round) => etcd.put(`config/${round % keys}`, "x".repeat(500)),
  "writes and deletes": async (etcd, round) => {
    await etcd.put(`short/${round}`, "x");
    await etcd.delete(`short/${round}`);
  },
  "reads all": (etcd) => etcd.list({ prefix: "config/" }).all(),
  "watches for a moment": async (etcd) => {
    await using watch = etcd.watch({ prefix: "config/" });
    await watch.ready;
    for await (const _event of watch) break;
  },
  "holds a lease and gives it back": async (etcd, round) => {
    await using lease = await etcd.lease({ ttlSeconds });
    await etcd.put(`member/${round}`, "here", { lease });
  },
  locks: async (etcd) => {
    await using _lock = await etcd.lock("one at a time");
  },
};

/** A program that is killed: its lease and its watch are left behind. */
async function dies(options: ConnectOptions, round: number): Promise<void> {
  const etcd = connect(options);
  try {
    const lease = await etcd.lease({ ttlSeconds });
    await etcd.put(`killed/${round}`, "here", { lease });
    await etcd.watch({ prefix: "config/" }).ready;
  } finally {
    etcd.close();
  }
}

const pauseMs = 20;

/** Runs all workloads concurrently until the signal. Returns how often each succeeded. */
export async function live(
  options: ConnectOptions,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, number>> {
  const done = new Map<string, number>();
  const repeat = async (name: string, run: (round: number) => Promise<unknown>): Promise<void> => {
    for (let round = 0; !signal.aborted; round++) {
      try {
        await run(round);
        done.set(name, (done.get(name) ?? 0) + 1);
      } catch {
        // A member is restarting or overloaded, so try again.
      }
      await pause(pauseMs);
    }
  };
  const client = async (name: string, round: Round): Promise<void> => {
    const etcd = connect(options);
    // Closing the client ends a last round that would wait for ever.
    const leave = (): void => etcd.close();
    signal.addEventListener("abort", leave);
    await repeat(name, (at) => round(etcd, at));
    etcd.close();
  };
  await Promise.all([
    ...Object.entries(workloads).map(([name, round]) => client(name, round)),
    repeat("is killed", (round) => dies(options, round)),
  ]);
  return done;
}
