// Small programs that use the TypeScript client. Each compares its results with the oracle's model.
import { latin1FromBytes } from "../../src/base/index.ts";
import {
  type Etcd,
  EtcdError,
  isCompacted,
  isOutcomeUnknown,
  type Pair,
} from "../../src/client/index.ts";
import type { Model } from "../judge/model.ts";
import { hold } from "../judge/violation.ts";
import type { SimClientHost } from "./host.ts";

export interface ProgramContext {
  readonly host: SimClientHost;
  readonly model: Model;
  /** Aborts when faults end. Programs then finish what they have begun. */
  readonly healed: AbortSignal;
  /** Aborts when everybody has had time to catch up. */
  readonly settled: AbortSignal;
  readonly counts: Record<"writes" | "failures" | "events" | "compactions" | "locks", number>;
}

export type Program = (etcd: Etcd, context: ProgramContext) => Promise<void>;

const prefix = "data/";
const keyCount = 8;

const aborted = (signal: AbortSignal): Promise<unknown> =>
  new Promise((done) => (signal.aborted ? done(0) : signal.addEventListener("abort", done)));

/** Does `work` again and again while faults last. Its calls may fail. */
async function repeat(
  context: ProgramContext,
  pauseMsMax: number,
  work: () => Promise<unknown>,
): Promise<void> {
  while (!context.healed.aborted) {
    await work().catch((error: unknown) => {
      if (!(error instanceof EtcdError)) throw error;
      context.counts.failures++;
    });
    await context.host.sleep(context.host.source.below(pauseMsMax));
  }
}

/** What happened below the prefix in the revisions [from, to], as "revision key value". */
function changesOf(model: Model, from: number, to: number): string[] {
  return Array.from({ length: to - from + 1 }, (_, at) => model.eventsOf(from + at))
    .flat()
    .filter(({ at }) => at.key.startsWith(prefix))
    .map(({ at }) => `${at.mod} ${at.key} ${latin1FromBytes(at.value)}`);
}

function holdEqual(rule: string, found: readonly unknown[], wanted: readonly unknown[]): void {
  hold(found.join() === wanted.join(), rule, () => `[${found.join()}] is not [${wanted.join()}]`);
}

export const writer: Program = async (etcd, context) => {
  const { host, model, counts } = context;
  await repeat(context, 400, async () => {
    const key = prefix + host.source.below(keyCount);
    if (host.source.below(5) === 0) await etcd.delete(key);
    const value = String(++counts.writes);
    const { revision } = await etcd.put(key, value);
    const change = `${revision} ${key} ${value}`;
    holdEqual("an answered put happened", [change], changesOf(model, revision, revision));
  });
  await aborted(context.settled);
  const values = changesOf(model, 1, model.revision).flatMap((line) => line.split(" ")[2] || []);
  holdEqual("a put happens at most once", values, [...new Set(values)]);
};

/** Adds one at a time, with retries of unknown outcomes. No increment may be applied twice. */
export const counter: Program = async (etcd, context) => {
  let [certain, possible] = [0, 0];
  const addOne = (before: Pair | undefined): string => String(Number(before?.text ?? 0) + 1);
  await repeat(context, 400, async () => {
    possible++;
    await etcd.update("counter", addOne, { idempotent: true }).catch((error: unknown) => {
      if (!isOutcomeUnknown(error)) possible--;
      throw error;
    });
    certain++;
  });
  await aborted(context.settled);
  const { model } = context;
  const count = model.at("counter", model.revision)?.version ?? 0;
  hold(
    certain <= count && count <= possible,
    "an update is applied once, or its outcome is reported as unknown",
    () => `${count} is not within ${certain} to ${possible}`,
  );
};

export const compactor: Program = (etcd, context) =>
  repeat(context, 10_000, () => etcd.compact(context.model.revision));

export const watcher: Program = async (etcd, { model, settled: signal, counts }) => {
  const rule = "a watch misses nothing and repeats nothing";
  let next = 1;
  while (!signal.aborted) {
    try {
      for await (const event of etcd.watch({ prefix }, { revision: next, signal })) {
        const seen = `${event.modRevision} ${event.key} ${event.type === "put" ? event.text : ""}`;
        holdEqual(rule, [seen], changesOf(model, next, event.modRevision));
        next = event.modRevision + 1;
        counts.events++;
      }
    } catch (error) {
      if (!isCompacted(error)) throw error;
      hold(
        model.compacted > next,
        "a watch ends only when its history is gone",
        () => `at ${next}`,
      );
      next = model.compacted + 1;
      counts.compactions++;
    }
  }
  holdEqual(rule, [], changesOf(model, next, model.revision));
};

export const viewer: Program = async (etcd, { model, settled: signal }) => {
  await using view = await etcd.view(prefix);
  const keys = Array.from({ length: keyCount }, (_, at) => prefix + at);
  const compareAt = (revision: number): void =>
    holdEqual(
      "a view shows one revision, and in the end the last",
      keys.map((key) => view.get(key)?.modRevision),
      keys.map((key) => model.at(key, revision)?.mod),
    );
  for await (const _ of view.changes({ signal })) compareAt(view.revision);
  compareAt(model.revision);
};

/** It catches no error: waiting for a lock outlasts every fault. */
export const locker: Program = async (etcd, { host, model, healed, counts }) => {
  while (!healed.aborted) {
    await using lock = await etcd.lock("job", { ttlSeconds: 5, timeoutMs: Infinity });
    counts.locks++;
    for (let steps = host.source.below(60); steps > 0 && !lock.lost.aborted; steps--) {
      const queued = [...model.leases.values()].flatMap((keys) => [...keys]);
      const first = Math.min(...queued.map((key) => model.at(key, model.revision)!.create));
      holdEqual("a lock that is not lost is the oldest in its queue", [lock.fencingToken], [first]);
      await host.sleep(50);
    }
  }
};
