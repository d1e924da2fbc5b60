// An honest client beside slow, frozen and vanishing neighbours, on one member of three. The checks are the
// four promises of docs/capacity.md.
import { encodeUtf8, prefixEnd, type RandomSource, seededRandom } from "../../src/base/index.ts";
import * as proto from "../../src/core/proto/index.ts";
import type { EtcdMember } from "../../src/server/member/index.ts";
import { startQuietWorld } from "../client/quiet-world.ts";
import { hold, Violation } from "../judge/violation.ts";
import { seedFor } from "../plan.ts";
import type { World } from "../world.ts";
import { type Call, fullSpeed, Link, type Pace } from "./link.ts";
import { coolPages, serve } from "./served-member.ts";

const MiB = 1024 * 1024;
const budgetBytes = 8 * MiB;
const [values, valueBytes] = [20, 50_000];
const uploadBytes = 1_000_000;
const rounds = 8;
/** Far more than a call takes on the simulated disk and network, and far less than any stall. */
const promptMs = 500;
/** A long message may wait until stalled calls are found, and then for a second wave of them. */
const afterStallMs = 12_000;
/** The member looks for expired proposals at each heartbeat. */
const timeoutSlackMs = 300;

const span = (prefix: string): { key: Uint8Array; rangeEnd: Uint8Array } => ({
  key: encodeUtf8(prefix),
  rangeEnd: prefixEnd(encodeUtf8(prefix)),
});
const range = (more: Partial<proto.RangeRequest>): Uint8Array =>
  proto.encodeRangeRequest(proto.makeRangeRequest(more));
const put = (key: string, bytes: number, prevKv = false): Uint8Array =>
  proto.encodePutRequest(
    proto.makePutRequest({ key: encodeUtf8(key), value: new Uint8Array(bytes), prevKv }),
  );
const watch = (prefix: string, startRevision: number): Uint8Array => {
  const value = proto.makeWatchCreateRequest({ ...span(prefix), startRevision });
  return proto.encodeWatchRequest({ requestUnion: { case: "createRequest", value } });
};

/** What a neighbour asks. Those that `fill` can hold the whole budget. */
const habits = {
  list: { method: "KV/Range", request: range(span("big/")), fills: false },
  stream: { method: "KV/RangeStream", request: range(span("big/")), fills: false },
  replay: { method: "Watch/Watch", request: watch("big/", 1), fills: true },
  upload: { method: "KV/Put", request: put("upload", uploadBytes), fills: true },
} as const;

interface Plan {
  readonly habit: keyof typeof habits;
  readonly count: number;
  readonly manner: "slow" | "stops" | "frozen link" | "vanishes";
  readonly sharesConnection: boolean;
  readonly hasColdPages: boolean;
  readonly losesQuorum: boolean;
}

function planOf(seed: number, random: RandomSource): Plan {
  const pick = <Item>(...items: Item[]): Item => items[random.below(items.length)]!;
  // Every habit meets every manner within sixteen seeds.
  const manner = (["slow", "stops", "frozen link", "vanishes"] as const)[(seed >> 2) % 4]!;
  return {
    habit: (["list", "upload", "replay", "stream"] as const)[seed % 4]!,
    manner,
    count: pick(12, 20, 40),
    sharesConnection: (manner === "slow" || manner === "stops") && pick(true, false),
    hasColdPages: pick(true, false),
    losesQuorum: seed % 3 === 0,
  };
}

class Run {
  readonly #plan: Plan;
  readonly #random: RandomSource;
  readonly #world: World;
  readonly #server: EtcdMember;
  readonly #served: ReturnType<typeof serve>;
  readonly #honest: Link;
  readonly #links: Link[] = [];
  readonly #neighbours: Call[] = [];

  constructor(seed: number, plan: Plan, random: RandomSource) {
    this.#plan = plan;
    this.#random = random;
    this.#world = startQuietWorld(seed).world;
    this.#world.runUntil(5_000_000);
    this.#server = this.#world.members[0]!.server!;
    this.#served = serve(this.#server, budgetBytes);
    this.#honest = this.#connect();
  }

  run(): void {
    for (let at = 0; at < values; at++) this.#ask("KV/Put", put(`big/${at}`, valueBytes), promptMs);
    if (this.#plan.hasColdPages) coolPages(this.#server, this.#random);
    const watching = this.#honest.open("Watch/Watch", watch("mine", 0));
    this.#startNeighbours();
    for (let round = 0; round < rounds; round++) {
      this.#runUntil(() => false, 1000);
      if (this.#plan.manner === "vanishes") this.#links[round + 1]!.close();
      this.#callHonestly(watching);
      this.#compact(round);
    }
    const reset = this.#neighbours.filter(
      ({ outcome }) => outcome === "reset" || outcome === 8 || outcome === 13,
    );
    const isProgressing = this.#plan.manner === "slow" || this.#plan.manner === "vanishes";
    hold(
      !isProgressing || reset.length === 0,
      "progress is not reset",
      () => `${reset.length} calls`,
    );
    if (this.#plan.losesQuorum) this.#writeWithoutQuorum();
    this.#checkEnd();
  }

  #connect(): Link {
    const link = new Link(this.#served, `host:${this.#links.length}`);
    this.#links.push(link);
    return link;
  }

  #startNeighbours(): void {
    const { habit, count, manner, sharesConnection } = this.#plan;
    const { method, request } = habits[habit];
    for (let at = 0; at < count; at++) {
      const link = sharesConnection ? this.#honest : this.#connect();
      const stops: Pace = { ...fullSpeed, bytesMax: this.#random.below(400_000) };
      const slow: Pace = { ...fullSpeed, bytesPerTick: 500 + this.#random.below(3000) };
      const isSlow = manner === "slow" || manner === "vanishes";
      this.#neighbours.push(link.open(method, request, isSlow ? slow : stops));
    }
    this.#runUntil(() => false, 100);
    if (manner === "frozen link") for (const link of this.#links.slice(1)) link.isFrozen = true;
  }

  #callHonestly(watching: Call): void {
    const before = watching.receivedBytes;
    this.#ask("KV/Put", put("mine", 100, true), promptMs);
    this.#runUntil(() => watching.receivedBytes > before + 100, promptMs);
    hold(
      watching.receivedBytes > before + 100,
      "no wait for a neighbour",
      () => "an event is late",
    );
    this.#ask("KV/Range", range({ key: encodeUtf8("mine") }), promptMs);
    const list = this.#ask("KV/Range", range({ ...span("big/"), limit: 10 }), promptMs);
    hold(
      list.receivedBytes > 10 * valueBytes,
      "no wait for a neighbour",
      () => "a list is cut short",
    );
    const { habit, manner } = this.#plan;
    const begunBytes = this.#neighbours.reduce((sum, { sentBytes }) => sum + sentBytes, 0);
    const mayBeFull = habits[habit].fills && (habit !== "upload" || begunBytes > budgetBytes / 4);
    // Slow clients that have really filled the budget may delay a long upload for any time.
    if (mayBeFull && (manner === "slow" || manner === "vanishes")) return;
    this.#ask("KV/Put", put("long", 200_000), mayBeFull ? afterStallMs : promptMs);
  }

  /** Overwrites a key that the readers still need, and waits until its old value is deleted. */
  #compact(round: number): void {
    this.#ask("KV/Put", put(`big/${values - 1 - round}`, valueBytes), promptMs);
    const revision = this.#server.store.currentRevision;
    const request = proto.encodeCompactionRequest({ revision, physical: true });
    this.#ask("KV/Compact", request, afterStallMs, "compaction goes on");
  }

  #writeWithoutQuorum(): void {
    const world = this.#world;
    for (const member of world.members.slice(1)) world.loop.pause(member.process!, Infinity);
    const flood = (count: number): Call[] => {
      const link = this.#connect();
      // Two prefixes, so that they share the log and most have to queue.
      return Array.from({ length: count }, (_, at) =>
        link.open("KV/Put", put(`late${at % 2}/`, 1)),
      );
    };
    const writes = flood(4000);
    this.#runUntil(() => false, 3000);
    // When the first writes time out, this client takes their permits, and the others stay queued.
    writes.push(...flood(1500));
    const timeoutMs = this.#server.loop.settings.requestTimeoutMs + timeoutSlackMs;
    const isOverdue = ({ outcome, sentMs = Infinity }: Call): boolean =>
      outcome === undefined && this.#server.clock.nowMs() - sentMs > timeoutMs;
    while (writes.some(({ outcome }) => outcome === undefined)) {
      this.#runUntil(() => false, 100);
      hold(!writes.some(isOverdue), "a write ends by its timeout", () => `after ${timeoutMs} ms`);
    }
  }

  #checkEnd(): void {
    for (const link of this.#links) link.close();
    this.#runUntil(() => false, 8000);
    const { account, scheduler } = this.#served;
    const left = {
      bytes: account.bytes + account.cachedBytes,
      waiting: account.waitingCalls + scheduler.waiting,
      writes: scheduler.writes.used + scheduler.abandonedWrites.used,
      pins: this.#server.store.pins.count,
    };
    const isEmpty = Object.values(left).every((count) => count === 0);
    hold(isEmpty, "all is given back", () => JSON.stringify(left));
  }

  #ask(method: string, request: Uint8Array, ms: number, promise = "no wait for a neighbour"): Call {
    const call = this.#honest.open(method, request);
    this.#runUntil(() => call.outcome !== undefined, ms);
    const what = `${method} of ${request.length} bytes`;
    hold(
      call.outcome === 0,
      promise,
      () => `${what} has ${call.outcome ?? "no answer"} after ${ms} ms`,
    );
    return call;
  }

  #runUntil(isDone: () => boolean, msMax: number): void {
    const world = this.#world;
    const { account } = this.#served;
    const untilUs = world.loop.nowUs + 1000 * msMax;
    while (!isDone()) {
      if (!world.step(untilUs)) return world.runUntil(untilUs);
      const bytes = account.bytes + account.cachedBytes;
      // Beyond the budget, only a call that overdraws may hold its message.
      hold(
        bytes <= budgetBytes + uploadBytes,
        "memory is within the budget",
        () => `${bytes} bytes`,
      );
    }
  }
}

/** Returns the violation of this seed, if any. */
export function runNeighbourSeed(seed: number): { violation: Violation | undefined; plan: Plan } {
  const random = seededRandom(seedFor(seed, "neighbours"));
  const plan = planOf(seed, random);
  try {
    new Run(seed, plan, random).run();
    return { violation: undefined, plan };
  } catch (error) {
    if (error instanceof Violation) return { violation: error, plan };
    throw error;
  }
}

/** Runs seeds until one fails. Returns whether one did. */
export function runNeighbourSeeds(
  { from, seeds }: { readonly from: number; readonly seeds: number },
  print: (line: string) => void,
): boolean {
  for (let seed = from; seed < from + seeds; seed++) {
    const { violation, plan } = runNeighbourSeed(seed);
    if (violation === undefined) continue;
    print(`VIOLATION ${violation.message}`);
    print(`seed ${seed} (3 members) ${JSON.stringify(plan)}`);
    return true;
  }
  print(`${seeds} seeds hold`);
  return false;
}
