// A machine that takes changes in turns, against a simulated cluster. Its program exists only in memory.
import assert from "node:assert/strict";
import type { SimClientHost } from "../../sim/client/host.ts";
import {
  ClusterTurns,
  type Program,
  Rollout,
  type SavedName,
  type StateOfPatch,
  type Target,
} from "../../src/centre/rollout/index.ts";
import { connect, type Etcd, EtcdError, type Lease } from "../../src/client/index.ts";
import { sleep } from "../../src/client/wire/index.ts";
import type { Invariants } from "./rollout-invariants.ts";

export const folder = "delivery/";
export const settingsKey = "settings";
export const canaryKey = "canary";
/** Where the value of a canary is stored once it is approved. */
export const approvedKey = "merged";
export const minHealthyMs = 1000;
const lateMs = 600;
/** Of a crash loop, the checks see only these crashes. After the second, there is a gap of more than `minHealthyMs`. */
const crashesMs = [600, 1500, 3500, 5500, 7500, 9500, 11_500, 13_500];

export interface Site {
  readonly host: SimClientHost;
  readonly endpoints: string[];
  readonly atOnce: number;
  readonly timeoutMs: number;
  readonly log: string[];
  readonly errors: unknown[];
  readonly invariants: Invariants;
  /** While a dependency is down, the programs respond, but fail their health checks. */
  hasOutage: boolean;
  /** A program with this in its settings does not need the dependency. */
  cure?: string;
  /** The canary that was approved. */
  approved?: string;
}

const textOf = (content: Uint8Array = new Uint8Array()): string => Buffer.from(content).toString();

/** The program runs only if both values are good. */
const patched = (stored: string, canary: string): string =>
  stored.startsWith("good") ? `${canary} on ${stored}` : `${stored} with ${canary}`;

/**
 * A value that begins with `bad` keeps the program from starting, one with `late` ends it soon after its start,
 * one with `loop` makes it crash again and again, and one with `invalid` fails the check.
 */
export class Machine {
  /** If it is empty, the program does not start. */
  file = "good 0";
  /** What the program was last started with. */
  loaded = "good 0";
  /** Each value that the program has been started with. */
  readonly starts: string[] = [];
  standing = "";
  hasRefusedCanary = false;
  /** True from the death of its renderer, or the expiry of its turn, until its program runs with a settled value. */
  isExcused = false;
  /** A local fault. The program fails its health check, and does not survive a restart. */
  fault: "none" | "unhealthy" | "gone" = "none";
  /** A key that only this machine reads. It overrides the stored value if it begins with `bad`. */
  ownKey: { readonly value: string; readonly version: number } | undefined;
  /** The pause between two reads of the settings. */
  readMs = 500;
  /** What its program or file is. */
  role = "web";
  /** Without a health check, its checks stand for `run`, which sees only whether the program runs. */
  hasHealthCheck = true;
  readonly name: string;
  readonly #site: Site;
  readonly #takesCanary: boolean;
  #upAtMs = -minHealthyMs;
  #stop = new AbortController();
  #isLoaded = true;
  readonly #saved = new Map<SavedName, Uint8Array | undefined>();
  #kill: (() => void) | undefined;
  #lease: Lease | undefined;

  constructor(site: Site, name: string, { takesCanary } = { takesCanary: false }) {
    this.#site = site;
    this.name = name;
    this.#takesCanary = takesCanary;
  }

  get isUp(): boolean {
    const { upMs } = this;
    if (this.fault === "gone" || this.loaded === "") return false;
    if (this.loaded.startsWith("late") && upMs > lateMs) return false;
    if (this.loaded.startsWith("loop") && crashesMs.some((ms) => upMs >= ms && upMs < ms + 300))
      return false;
    return !this.loaded.startsWith("bad") && upMs >= 0;
  }

  /** For how long the program has run since its last start. */
  get upMs(): number {
    return this.#site.host.nowMs() - this.#upAtMs;
  }

  get isStopping(): boolean {
    return this.#stop.signal.aborted;
  }

  get #isInOutage(): boolean {
    const { hasOutage, cure } = this.#site;
    return hasOutage && (cure === undefined || !this.loaded.includes(cure));
  }

  get isRunning(): boolean {
    return this.#kill !== undefined;
  }

  /** Call it at every step of the simulation. */
  observe(): void {
    if (
      !this.isRunning ||
      this.isStopping ||
      this.#lease?.isAlive === false ||
      this.fault !== "none"
    )
      this.isExcused = true;
    else if (this.isUp && this.#isLoaded && this.#lease === undefined)
      this.isExcused &&= this.loaded.startsWith("late");
  }

  /** The process ends wherever it is, without another request or write. */
  kill(): void {
    this.#kill?.();
    this.#kill = undefined;
    this.#lease = undefined;
  }

  /** The process is asked to stop, and exits when it is ready. */
  stop(): void {
    this.#stop.abort();
  }

  start(): void {
    this.#stop = new AbortController();
    const { host, endpoints, atOnce, log, errors, invariants } = this.#site;
    const etcd = connect({ endpoints, host });
    const life = { isOver: false };
    this.#kill = () => {
      life.isOver = true;
      etcd.close();
    };
    const pause = async (ms: number, signal?: AbortSignal): Promise<void> => {
      await sleep(host, ms, signal);
      if (life.isOver) await new Promise(() => {});
    };
    const grant = etcd.lease.bind(etcd);
    etcd.lease = async (options) => (this.#lease = await grant(options));
    const turns = new ClusterTurns(etcd, { folder, atOnce });
    const leave = turns.leave.bind(turns);
    turns.leave = () => {
      if (!life.isOver) this.#lease = undefined;
      return leave();
    };
    invariants.follow(this, turns);
    const { name, role, hasHealthCheck } = this;
    const { timeoutMs } = this.#site;
    const config = { name, place: name, role, hasHealthCheck, timeoutMs, minHealthyMs };
    const rollout = new Rollout(config, {
      program: this.#program(pause),
      turns,
      readSources: async () => (await this.#read(etcd)).target.sources,
      host: {
        nowMs: () => host.nowMs(),
        pause,
        log: (message) => void log.push(`${host.nowMs()} ${this.name}: ${message}`),
        onChange() {},
        onFailedCanary: ({ canary }) => invariants.canaryHasFailed(canary!),
      },
    });
    const follow = async (): Promise<void> => {
      for (; ; await pause(this.readMs))
        await this.#offer(etcd, rollout).catch((error: unknown) => {
          if (!(error instanceof EtcdError)) throw error;
        });
    };
    const rolledOut = rollout.run(this.#stop.signal).then(() => life.isOver || this.kill());
    for (const task of [rolledOut, follow()])
      task.catch((error: unknown) => life.isOver || errors.push(error));
  }

  async #read(etcd: Etcd) {
    const { pairs, revision } = await etcd.list({ from: canaryKey, to: `${settingsKey}!` }).first();
    const stored = pairs.find(({ key }) => key === settingsKey)!;
    const approved = pairs.find(({ key }) => key === approvedKey);
    const canary = pairs.find(({ key }) => key === canaryKey && this.#takesCanary);
    const own = this.ownKey;
    const sources = {
      settings: String(Math.max(stored.modRevision, approved?.modRevision ?? 0)),
      ...(own && { [this.name]: String(own.version) }),
    };
    // A bad value comes first, where it keeps the program from starting.
    const values = approved ? [stored.text, approved.text] : [stored.text];
    const shared = (approved?.text.startsWith("bad") ? values.toReversed() : values).join(" and ");
    const text = own?.value.startsWith("bad") ? `${own.value}, ${shared}` : shared;
    const target: Target = { content: Buffer.from(text), revision, sources, keyCounts: [1] };
    const trial = canary && {
      ...target,
      content: Buffer.from(patched(text, canary.text)),
      canary: String(canary.modRevision),
      patch: [{ key: Buffer.from(approvedKey), value: canary.bytes }],
    };
    const stateOf: StateOfPatch = ([change]) => {
      const value = Buffer.from(change!.value!).toString();
      if (value === approved?.text) return "stored";
      return value === canary?.text ? "running" : "ended";
    };
    return { target, trial, stateOf };
  }

  async #offer(etcd: Etcd, rollout: Rollout): Promise<void> {
    const { target, trial, stateOf } = await this.#read(etcd);
    const isAdmitted = trial !== undefined && rollout.admitsCanary(trial.canary, target.content);
    const offer = (offered: Target): string => {
      const standing = rollout.offer(offered, stateOf);
      this.#site.invariants.hasReported(this, offered, standing);
      return standing.step;
    };
    this.hasRefusedCanary = isAdmitted && offer(trial) === "refused";
    if (!isAdmitted || this.hasRefusedCanary) this.standing = offer(target);
    else this.standing = "canary";
  }

  #program(pause: (ms: number) => Promise<void>): Program {
    const { host } = this.#site;
    const moment = (): Promise<void> => pause(1 + host.source.below(20));
    return {
      inspect: () =>
        moment().then(() => ({ content: Buffer.from(this.file), isLoaded: this.#isLoaded })),
      check: () =>
        moment().then(() =>
          this.isUp && !this.#isInOutage && this.fault === "none"
            ? { kind: "healthy" }
            : { kind: "unhealthy", reason: "down", responds: this.isUp },
        ),
      load: (name) => moment().then(() => this.#saved.get(name)),
      save: async (name, content) => {
        await moment();
        if (name === "last-good")
          assert.doesNotMatch(
            textOf(content).replace(this.#site.approved ?? "", ""),
            /^bad|^late|^loop|canary/,
            "only stored values that ran are the last good ones",
          );
        this.#saved.set(name, content);
      },
      deliver: async (content, { isLastGood }) => {
        this.#site.invariants.willDeliver(this, textOf(content), { isLastGood });
        await moment();
        if (textOf(content).startsWith("invalid"))
          return { outcome: "check-failed", reason: "invalid" };
        const base = / on (.*)/.exec(textOf(content))?.[1];
        assert.doesNotMatch(textOf(content), / with /, "a canary never carries a bad stored value");
        const lastGood = textOf(this.#saved.get("last-good"));
        if (base !== undefined && textOf(content) !== lastGood)
          assert.equal(base, lastGood, "going back from a canary loses nothing else");
        this.file = textOf(content);
        this.#isLoaded = false;
        await pause(100);
        this.loaded = this.file;
        if (this.fault === "unhealthy") this.fault = "gone";
        this.starts.push(this.loaded);
        this.#upAtMs = host.nowMs() + 200 + host.source.below(1500);
        await pause(100);
        this.#isLoaded = true;
        return undefined;
      },
    };
  }
}
