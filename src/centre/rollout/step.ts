// One transition while it is being worked out: the next state so far, and what the driver must do.
import { changedSources, type Target } from "./attempts.ts";
import { hasStayedHealthy, isDown, withCheck } from "./health.ts";
import { encodeCanary } from "./last-good.ts";
import type { Health, SavedName } from "./program.ts";
import type {
  NewAttempt,
  Notice,
  Phase,
  Progress,
  Refusal,
  Request,
  State,
  Trial,
  Write,
} from "./state.ts";

const retryMsMax = 60_000;

type Part = "offer" | "program" | "lastGood" | "cluster";

/** It replaces the parts of the state that change, and never modifies the state that it was given. */
export class Step {
  state: State;
  readonly notices: Notice[] = [];
  readonly writes: Write[] = [];

  constructor(state: State) {
    this.state = state;
  }

  get isDown(): boolean {
    return isDown(this.state.program.health);
  }

  /** Each relapse doubles the time, because the checks can miss a crash after which the program restarts quickly. */
  hasStayedHealthy(relapses = 0): boolean {
    const { program, config } = this.state;
    return hasStayedHealthy(program.health, config.minHealthyMs * 2 ** relapses);
  }

  set(fields: Partial<State>): void {
    this.state = { ...this.state, ...fields };
  }

  update<Name extends Part>(part: Name, fields: Partial<State[Name]>): void {
    this.set({ [part]: { ...this.state[part], ...fields } });
  }

  noteCheck(health: Health, nowMs: number): void {
    const { program } = this.state;
    const start = program.start === "unchecked" ? { atMs: nowMs } : program.start;
    this.update("program", { health: withCheck(program.health, health, nowMs), start });
    if (this.hasStayedHealthy()) this.update("program", { start: "over" });
  }

  /** For how long the program has been starting. Undefined once it has stayed healthy. */
  get startingMs(): number | undefined {
    const { start, health } = this.state.program;
    return typeof start === "object" ? health.checkedAtMs - start.atMs : undefined;
  }

  /** Enters a phase, with the request whose result it waits for. */
  enter(phase: Phase, request: Request): Request {
    this.set({ phase });
    return request;
  }

  end(): Request {
    this.writes.push({ kind: "leave" });
    return this.enter({ kind: "ended" }, { kind: "end" });
  }

  /** Looks at the program again after a pause, and keeps its place in the queue. */
  lookAfter(afterMs: number): Request {
    if (this.state.isStopping) return this.end();
    return this.enter({ kind: "resting" }, { kind: "look", afterMs });
  }

  /** Leaves the queue, and looks again after a pause. */
  rest(afterMs: number): Request {
    this.writes.push({ kind: "leave" });
    return this.lookAfter(afterMs);
  }

  /** Returns the next, longer pause after a failure. */
  backOffMs(): number {
    this.set({ retryMs: Math.min(2 * this.state.retryMs, retryMsMax) });
    return this.state.retryMs;
  }

  log(message: string): void {
    this.notices.push({ kind: "log", message });
  }

  show(target: Target, is: Refusal | Progress): void {
    const { shown } = this.state;
    if (shown?.target === target && JSON.stringify(shown.is) === JSON.stringify(is)) return;
    this.set({ shown: { target, is } });
    this.notices.push({ kind: "changed" });
  }

  /** A refused canary makes way for the stored settings, so that it never blocks a fix. */
  refuse(target: Target, outcome: Refusal["outcome"], reason: string): void {
    const { canary } = target;
    const refusal: Refusal = { step: "refused", outcome, reason };
    this.show(target, refusal);
    if (canary === undefined) return;
    if (outcome !== "held") this.notices.push({ kind: "canary-failed", target, cause: outcome });
    this.update("offer", { refusedCanary: { canary, refusal } });
    if (this.state.offer.target?.canary === canary) this.update("offer", { target: undefined });
  }

  /** Whether a canary is admitted depends on the last good settings, so an offer may not outlast their change. */
  awaitOffer(): void {
    this.update("offer", { target: undefined });
    this.notices.push({ kind: "changed" });
  }

  attemptOf({ target, wasDown }: Trial, end?: "failed" | "interrupted"): NewAttempt {
    const { config, program, cluster } = this.state;
    const { name, place, role } = config;
    const { revision, sources, canary } = target;
    const { proven } = program;
    const changed = proven ? changedSources(target, proven) : [...cluster.changedEarlier];
    const outcome = {
      failed: end === "failed",
      ...(end === "interrupted" && { interrupted: true }),
    };
    return { name, place, role, revision, sources, canary, changed, wasDown, ...outcome };
  }

  /** A failure stays in the state until the cluster has it, or until a later attempt replaces it. */
  storeAttempt(trial: Trial, end?: "failed" | "interrupted"): void {
    this.update("cluster", { unstoredFailure: end === "failed" ? trial : undefined });
    this.writes.push({ kind: "store", attempt: this.attemptOf(trial, end), trial });
  }

  save(name: SavedName, content: Uint8Array | undefined): void {
    this.writes.push({ kind: "save", name, content });
  }

  /** The program has stayed healthy with these settings. */
  keepAsLastGood(target: Target): void {
    if (target.canary !== undefined) {
      this.update("lastGood", { canary: target, passedName: target.canary });
      return this.save("canary", encodeCanary(target));
    }
    this.update("lastGood", { stored: target.content, canary: undefined });
    this.save("canary", undefined);
    this.save("last-good", undefined);
  }

  /** Once its values are stored, a canary is part of the stored settings. One that has ended or failed is dropped. */
  reviewLastGood(): void {
    const { lastGood, offer } = this.state;
    const { canary } = lastGood;
    if (canary === undefined) return;
    const hasFailed = canary.canary === offer.refusedCanary?.canary;
    const fate = hasFailed ? "ended" : offer.stateOfPatch?.(canary.patch ?? []);
    if (fate === undefined || fate === "running") return;
    if (fate === "stored") {
      this.update("lastGood", { stored: canary.content });
      this.save("last-good", canary.content);
    }
    this.update("lastGood", { canary: undefined });
    this.save("canary", undefined);
  }
}
