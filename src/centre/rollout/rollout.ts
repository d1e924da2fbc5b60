// The steps of one machine: wait for a turn, record an attempt, deliver, wait for the program's health, and go back
// to the last good settings if that fails.
//
// It runs next to the loop that reads the settings, which only offers it the newest ones. So a change that has
// begun always ends, also while the cluster is down. Between two changes, each step decides from what it finds in
// the program and in the cluster, which is why a process that was killed needs no special recovery.
import { equalBytes, escapeForTerminal } from "../../base/index.ts";
import { EtcdError, isPermissionDenied } from "../../client/index.ts";
import type { RolloutReport, RolloutStep, StaleCode } from "../../settings/index.ts";
import {
  changedSources,
  holdAmong,
  isOnTrial,
  isSameTarget,
  obsoleteAmong,
  type StoredAttempt,
  type Target,
} from "./attempts.ts";
import { HealthChecks } from "./health-checks.ts";
import { LastGood } from "./last-good.ts";
import type { RolloutOptions } from "./options.ts";
import type { StateOfPatch } from "./patch-state.ts";
import { has, type Health, responds } from "./program.ts";

/** The pauses between health checks: during a change, while the program is in doubt or has a canary, and otherwise. */
const startingMs = 200;
const doubtMs = 1000;
const idleMs = 5000;
const retryMsMax = 60_000;
/** How often newer settings may replace those of a running change. Without a limit, it might never end. */
const replacementsMax = 3;
/** A machine whose requests keep failing leaves the queue, which its lease alone might block forever. */
const errorsMax = 3;

type Refusal = { readonly step: "refused"; readonly outcome: StaleCode; readonly reason: string };
type Progress = { readonly step: RolloutStep; readonly attempt?: number | undefined };
export type Standing = Refusal | RolloutReport;

/** How the wait for a program's health has ended. It is `replaced` if newer settings should be tried instead. */
type Result = Health | { readonly kind: "replaced" | "stopped" };

/** One delivery of a target, and whether the program was down before it. */
interface Trial {
  readonly target: Target;
  readonly wasDown: boolean;
}

export class Rollout {
  readonly #options: RolloutOptions;
  #target: Target | undefined;
  #standing: { readonly target: Target; readonly is: Refusal | Progress } | undefined;
  /** What the program was last given, unless that was the last good stored settings. */
  #given: Target | undefined;
  readonly #lastGood: LastGood;
  /** The stored settings, and the settings of any kind, with which the program was last healthy. */
  #proven: Target | undefined;
  #confirmed: Target | undefined;
  #refusedCanary: { readonly canary: string; readonly refusal: Refusal } | undefined;
  #stateOfPatch: StateOfPatch | undefined;
  /** It had to wait for a hold or for the cluster, so newer settings may be stored that have not been offered yet. */
  #delayed: Target | undefined;
  /** A failure that the cluster does not know yet. */
  #unrecorded: Trial | undefined;
  /** Until something is proven, the changed sources are those of the attempt that the last process has left. */
  #changedEarlier: readonly string[] = [];
  /** Whether the program responded to the last check that it had with the last good settings. */
  #respondedBefore = false;
  readonly #health: HealthChecks;
  #retryMs = doubtMs;
  #wakeUp = new AbortController();
  #lastMessage = "";

  constructor(options: RolloutOptions) {
    this.#options = options;
    this.#health = new HealthChecks(options);
    this.#lastGood = new LastGood(options.program);
  }

  /**
   * If this returns false, offer the stored settings. A canary fails if they interrupt its first try, and a failed
   * one is admitted, so that `offer` reports it.
   */
  admitsCanary(canary: string, stored: Uint8Array): boolean {
    if (this.#isReadyForCanary(stored)) return true;
    const { target, is } = this.#standing ?? {};
    const isTrying = is?.step === "trying" || is?.step === "starting";
    if (target?.canary === canary && isTrying && this.#lastGood.passedName !== canary) {
      const reason = "the stored settings changed before the program had stayed healthy with it";
      this.#refuse(target, { step: "refused", outcome: "went-back", reason });
    }
    return this.#refusedCanary?.canary === canary;
  }

  /** Makes these the settings to deliver, unless they are a canary that has failed. Says how far they have come. */
  offer(offered: Target, stateOfPatch: StateOfPatch): Standing {
    this.#stateOfPatch = stateOfPatch;
    const refused = this.#refusedCanary;
    if (refused !== undefined && refused.canary === offered.canary) return refused.refusal;
    const isKnown =
      isSameTarget(offered, this.#target) && equalBytes(offered.content, this.#target!.content);
    if (!isKnown) {
      this.#target = offered;
      this.#retryMs = doubtMs;
      this.wake();
    }
    const { revision, keyCounts, content } = this.#target!;
    const { target, is } = this.#standing ?? {};
    const isUnaffected = is?.step === "healthy" && equalBytes(target!.content, content);
    if (is === undefined || !(target === this.#target || isUnaffected))
      return { step: "waiting", revision, keyCounts };
    return is.step === "refused" ? is : { ...is, revision, keyCounts };
  }

  /** Call it when the program has exited. */
  wake(): void {
    this.#wakeUp.abort();
  }

  /** Runs until the signal aborts, or until the program has exited and no change is the cause. */
  async run(signal: AbortSignal): Promise<void> {
    const { turns, host } = this.#options;
    signal.addEventListener("abort", () => this.wake(), { once: true });
    await this.#lastGood.load();
    if (this.#lastGood.canary !== undefined) this.#awaitOffer();
    let errors = 0;
    try {
      while (!signal.aborted) {
        this.#wakeUp = new AbortController();
        const health = await this.#health.check();
        if (health.kind === "exited" && this.#given?.canary === undefined) return;
        let pauseMs = doubtMs;
        try {
          pauseMs = await this.#step(health, signal);
          errors = 0;
        } catch (error) {
          this.#explain(error);
          this.#delayed = this.#target;
          if (++errors >= errorsMax) await turns.leave();
          if (isPermissionDenied(error)) pauseMs = idleMs;
        }
        if (pauseMs > 0) await host.pause(pauseMs, this.#wakeUp.signal);
      }
    } finally {
      await turns.leave();
    }
  }

  /** Whether a canary is admitted depends on the last good settings, so an offer may not outlast their change. */
  #awaitOffer(): void {
    this.#target = undefined;
    this.#options.host.onChange();
  }

  #updateLastGood(): Promise<void> {
    return this.#lastGood.update(this.#stateOfPatch, this.#refusedCanary?.canary);
  }

  /**
   * A canary begins only while the program is healthy with the stored settings. So going back loses no stored
   * change, and the next stored change, which is tried without the canary, takes no cure away.
   */
  #isReadyForCanary(stored: Uint8Array): boolean {
    const lastGood = this.#lastGood;
    if (lastGood.stored === undefined || !equalBytes(stored, lastGood.stored)) return false;
    // A new process may find its canary in place. Its first steps show whether the program is down.
    if (this.#standing === undefined) return true;
    const { target, is } = this.#standing;
    if (target.canary !== undefined) return is.step !== "unhealthy" && is.step !== "refused";
    // After an undo, the canary that has passed on these settings simply goes on.
    return is.step === "healthy" || lastGood.canary !== undefined;
  }

  /** Returns the pause before the next step. */
  async #step(health: Health, signal: AbortSignal): Promise<number> {
    const { program, turns, place } = this.#options;
    if (signal.aborted) return 0;
    const lastGood = this.#lastGood;
    await this.#updateLastGood();
    if (health.kind !== "healthy" && this.#health.isDown && this.#given?.canary !== undefined) {
      await this.#fail({ target: this.#given, wasDown: false }, health.reason);
      return this.#change(undefined, signal);
    }
    const target = this.#target;
    if (target === undefined) return this.#rest(idleMs);
    const found = await program.inspect();
    if (has(found, lastGood.stored)) this.#respondedBefore = responds(health);
    const hasTarget = has(found, target.content);
    if (hasTarget) this.#given = target;
    else if (has(found, lastGood.canary?.content)) this.#given = lastGood.canary;
    if (hasTarget && health.kind === "healthy") {
      if (this.#health.hasStayedHealthy() || this.#confirmed === target)
        return this.#confirm(target);
      this.#show(target, { step: "starting" });
      return startingMs;
    }
    const isNew = (found.content?.length ?? 0) === 0 && lastGood.content === undefined;
    // One failed check neither lets a machine skip the queue, nor may the change be blamed for it.
    if (health.kind !== "healthy" && !this.#health.isDown && !isNew) return doubtMs;
    if (hasTarget && health.kind !== "healthy")
      this.#say(`the program is not healthy: ${health.reason}`);
    if (hasTarget && has(found, lastGood.stored)) {
      this.#show(target, { step: "unhealthy" });
      return this.#rest(doubtMs);
    }
    if (isNew) return this.#cure(target, signal);

    // The attempts are read after the turn, so that they include the failure of the machine before.
    const hasTurn = await turns.isMine();
    const attempts = await this.#readAttempts();
    const machine = { place, proven: this.#proven };
    const own = attempts.filter((each) => each.place === place);
    this.#changedEarlier = own.find(({ canary }) => canary === undefined)?.changed ?? [];
    const hold = holdAmong(attempts, target, machine);
    if (hold !== undefined) {
      this.#showHold(target, hold);
      this.#delayed = target;
      if (target.canary !== undefined) return this.#rest(doubtMs);
      if (lastGood.content === undefined || has(found, lastGood.content))
        return this.#rest(lastGood.canary === undefined ? idleMs : doubtMs);
      return hasTurn || this.#health.isDown
        ? this.#change(undefined, signal)
        : this.#queue(undefined);
    }
    if (await this.#isOutdated(target)) return this.#rest(doubtMs);
    const interrupted = own.find(({ failed }) => !failed);
    const isResumed = isSameTarget(target, interrupted);
    const trial = { target, wasDown: isResumed ? interrupted!.wasDown : this.#health.isDown };
    if (this.#health.isDown && interrupted !== undefined) return this.#change(trial, signal);
    if (this.#health.isDown && (hasTarget || target.canary !== undefined)) {
      this.#show(target, { step: "unhealthy" });
      return this.#rest(doubtMs);
    }
    if (this.#health.isDown && !isOnTrial(attempts, target, machine))
      return this.#cure(target, signal);
    if (!hasTurn) return this.#queue(target);
    const hasBegun = await turns.begin(this.#attemptOf(trial, { failed: false }));
    return hasBegun && this.#target === target && !signal.aborted ? this.#change(trial, signal) : 0;
  }

  /** A program that is down gets a change also without the grant, because the change may be its cure. */
  async #readAttempts(): Promise<StoredAttempt[]> {
    const { turns } = this.#options;
    if (this.#unrecorded !== undefined)
      await turns.record(this.#attemptOf(this.#unrecorded, { failed: true }));
    this.#unrecorded = undefined;
    return turns.attempts().catch((error: unknown) => {
      if (this.#health.isDown && isPermissionDenied(error)) return [];
      throw error;
    });
  }

  /** The change that ends a hold also has its attempt deleted, maybe before this machine has read that change. */
  async #isOutdated(target: Target): Promise<boolean> {
    if (this.#delayed !== target) return false;
    const sources = await this.#options.readSources();
    if (sources === undefined || !isSameTarget({ ...target, sources }, target)) return true;
    this.#delayed = undefined;
    return false;
  }

  async #rest(pauseMs: number): Promise<number> {
    await this.#options.turns.leave();
    return pauseMs;
  }

  async #queue(target: Target | undefined): Promise<number> {
    if (await this.#options.turns.enter(() => this.wake())) return 0;
    if (target !== undefined) this.#show(target, { step: "queued" });
    this.#say("waiting for a turn");
    return idleMs;
  }

  /** The attempt is deleted before the turn ends, or the next machine would take it for that of a vanished one. */
  async #confirm(target: Target): Promise<number> {
    const { turns, place } = this.#options;
    this.#show(target, { step: "healthy" });
    this.#retryMs = doubtMs;
    if (this.#confirmed !== target) {
      if (target.canary === undefined) this.#proven = target;
      if (target.canary === undefined && this.#target?.canary !== undefined) this.#awaitOffer();
      await this.#lastGood.confirm(target);
      if (this.#unrecorded && isSameTarget(this.#unrecorded.target, target))
        this.#unrecorded = undefined;
      await turns.remove(obsoleteAmong(await turns.attempts(), target, place));
      this.#confirmed = target;
    }
    this.#say("the program is healthy");
    return this.#rest(target.canary === undefined ? idleMs : doubtMs);
  }

  /**
   * Delivers to a program that is down or new. It needs no turn, and goes back only if the settings make it worse:
   * it exits, or no longer responds.
   */
  async #cure(target: Target, signal: AbortSignal): Promise<number> {
    await this.#options.turns.leave();
    const result = await this.#deliver(target, { signal, step: "starting", isReplaceable: true });
    if (result.kind === "refused") return this.#backOff();
    if (target.canary === undefined) this.#lastGood.stored ??= target.content;
    if (result.kind === "healthy") return this.#confirm(target);
    if (!("reason" in result)) return 0;
    if (result.kind === "exited" || (this.#respondedBefore && !responds(result))) {
      const trial = { target, wasDown: true };
      await this.#fail(trial, result.reason);
      return this.#change(undefined, signal, trial);
    }
    this.#show(target, { step: "unhealthy" });
    this.#say(`the program is not healthy: ${result.reason}`);
    return this.#backOff();
  }

  /**
   * Tries a target, or without one goes back. The machine keeps its turn until its program runs again, or has
   * failed with the last good settings too. Newer settings are tried at once, because they may be the fix.
   */
  async #change(first: Trial | undefined, signal: AbortSignal, cause?: Trial): Promise<number> {
    const { turns, place } = this.#options;
    let trial = first;
    let failed = cause;
    for (let replacements = 0; ;) {
      await this.#updateLastGood();
      if (trial === undefined && this.#lastGood.content === undefined) {
        this.#given = undefined;
        return this.#rest(doubtMs);
      }
      const result = await this.#deliver(trial?.target, {
        signal,
        step: "trying",
        isReplaceable: replacements < replacementsMax,
      });
      if (result.kind === "replaced") {
        replacements++;
        failed = undefined;
        trial = this.#target && { target: this.#target, wasDown: true };
        if (trial !== undefined) await this.#record(trial, { failed: false });
        continue;
      }
      if (trial === undefined) {
        // Going back has helped, so the settings were the cause after all.
        if (result.kind === "healthy" && failed?.wasDown === true)
          await this.#recordFailure({ ...failed, wasDown: false });
        if (result.kind === "healthy")
          this.#say("the program is healthy with its last good settings");
        if ("reason" in result)
          this.#say(`the last good settings have failed too: ${result.reason}`);
        return result.kind === "unhealthy" || result.kind === "refused" ? this.#backOff() : 0;
      }
      if (result.kind === "healthy") return this.#confirm(trial.target);
      if (result.kind === "refused" && replacements === 0 && !this.#health.isDown) {
        const attempts = await turns.attempts();
        await turns.remove(attempts.filter((each) => each.place === place && !each.failed));
        return this.#backOff();
      }
      if (result.kind === "unhealthy" || result.kind === "exited") {
        failed = trial;
        await this.#fail(trial, result.reason);
      }
      trial = undefined;
    }
  }

  /** Gives the program a target, or without one the last good settings, and waits until it is healthy. With a target, it must stay so. */
  async #deliver(
    target: Target | undefined,
    {
      signal,
      step,
      isReplaceable,
    }: { signal: AbortSignal; step: RolloutStep; isReplaceable: boolean },
  ): Promise<Result | { readonly kind: "refused" }> {
    const { program, host, timeoutMs } = this.#options;
    const content = target?.content ?? this.#lastGood.content!;
    const known = target ?? this.#target;
    if (target === undefined) this.#say("going back to the last good settings");
    else this.#say(`trying the settings of revision ${target.revision}`);
    // A refusal stays on display while it is retried.
    const isRetry = this.#standing?.target === target && this.#standing?.is.step === "refused";
    if (target !== undefined && !isRetry) this.#show(target, { step });
    this.#confirmed = undefined;
    await this.#lastGood.save();
    const isThere = has(await program.inspect(), content);
    const failure = isThere
      ? undefined
      : await program.deliver(content, { isLastGood: target === undefined });
    if (failure !== undefined && failure.outcome !== "reload-failed") {
      if (target === undefined) this.#say(`cannot go back: ${failure.reason}`);
      else
        this.#refuse(target, { step: "refused", outcome: failure.outcome, reason: failure.reason });
      return { kind: "refused" };
    }
    this.#given = target ?? this.#lastGood.canary;
    this.#health.restart();
    if (target !== undefined) this.#show(target, { step });
    if (failure !== undefined) return { kind: "unhealthy", reason: failure.reason };
    let relapses = 0;
    for (const untilMs = host.nowMs() + timeoutMs; ; await host.pause(startingMs, signal)) {
      const wasHealthy = this.#health.isHealthy;
      const health = await this.#health.check();
      if (wasHealthy && health.kind !== "healthy") relapses++;
      if (
        health.kind === "healthy" &&
        (target === undefined || this.#health.hasStayedHealthy(relapses))
      )
        return health;
      if (signal.aborted) return { kind: "stopped" };
      if (health.kind === "exited") return health;
      if (health.kind === "healthy") continue;
      if (host.nowMs() >= untilMs)
        return { ...health, reason: `after ${timeoutMs / 1000} s, ${health.reason}` };
      const newest = this.#target;
      if (
        isReplaceable &&
        newest !== undefined &&
        newest !== known &&
        !equalBytes(newest.content, content)
      )
        return { kind: "replaced" };
    }
  }

  async #fail(trial: Trial, reason: string): Promise<void> {
    const { target } = trial;
    this.#say(`the settings of revision ${target.revision} have failed: ${reason}`);
    const attempt = await this.#recordFailure(trial);
    if (target.canary !== undefined)
      this.#refuse(target, { step: "refused", outcome: "went-back", reason });
    // This ends a wait, so a program that was down must first show that going back helps.
    else if (!trial.wasDown) this.#show(target, { step: "went-back", attempt });
  }

  async #recordFailure(trial: Trial): Promise<number | undefined> {
    const attempt = await this.#record(trial, { failed: true });
    this.#unrecorded = attempt === undefined ? trial : undefined;
    return attempt;
  }

  /** Returns undefined if the cluster fails, which must not keep the program from going back. */
  #record(trial: Trial, state: { readonly failed: boolean }): Promise<number | undefined> {
    return this.#options.turns.record(this.#attemptOf(trial, state)).catch((error: unknown) => {
      if (!(error instanceof EtcdError)) throw error;
      return undefined;
    });
  }

  #attemptOf({ target, wasDown }: Trial, { failed }: { readonly failed: boolean }) {
    const { name, place } = this.#options;
    const { revision, sources, canary } = target;
    const changed = this.#proven ? changedSources(target, this.#proven) : [...this.#changedEarlier];
    return { name, place, revision, sources, canary, changed, wasDown, failed };
  }

  async #backOff(): Promise<number> {
    this.#retryMs = Math.min(2 * this.#retryMs, retryMsMax);
    return this.#rest(this.#retryMs);
  }

  #showHold(target: Target, { place, name, failed, modRevision }: StoredAttempt): void {
    const step = place === this.#options.place ? "went-back" : "held";
    const cause = failed ? "has failed with them" : "has vanished while it tried them";
    const reason = `${escapeForTerminal(name)} ${cause}`;
    if (target.canary !== undefined)
      return this.#refuse(target, { step: "refused", outcome: step, reason });
    const isStillDown = step === "went-back" && this.#health.isDown;
    this.#show(target, { step: isStillDown ? "still-down" : step, attempt: modRevision });
    if (step === "held")
      this.#say(`the settings of revision ${target.revision} are held back: ${reason}`);
  }

  /** A refused canary makes way for the stored settings, so that it never blocks a fix. */
  #refuse(target: Target, refusal: Refusal): void {
    const { canary } = target;
    if (canary !== undefined) this.#refusedCanary = { canary, refusal };
    if (canary !== undefined && this.#target?.canary === canary) this.#target = undefined;
    this.#show(target, refusal);
  }

  #explain(error: unknown): void {
    if (!(error instanceof EtcdError)) throw error;
    const isDenied = isPermissionDenied(error);
    const advice = isDenied ? ". This user needs the role machine in this environment" : "";
    this.#say(`cannot take turns: ${escapeForTerminal(error.message)}${advice}`);
    const isDelivered =
      this.#standing?.target === this.#target && this.#standing?.is.step === "healthy";
    if (isDenied && this.#target !== undefined && !isDelivered)
      this.#show(this.#target, { step: "no-turn" });
  }

  #show(target: Target, is: Refusal | Progress): void {
    const last = this.#standing;
    this.#standing = { target, is };
    if (last?.target !== target || JSON.stringify(last.is) !== JSON.stringify(is))
      this.#options.host.onChange();
  }

  #say(message: string): void {
    if (message !== this.#lastMessage) this.#options.host.log(message);
    this.#lastMessage = message;
  }
}
