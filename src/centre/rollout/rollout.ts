// The driver of one machine's rollout. It does the I/O that `next` asks for, and decides nothing.
// It runs next to the loop that reads the settings, which only offers it the newest ones.
import { assert, unreachable } from "../../base/index.ts";
import { EtcdError, isPermissionDenied } from "../../client/index.ts";
import type { Target } from "./attempts.ts";
import { loadLastGood } from "./last-good.ts";
import { next } from "./next.ts";
import { isReadyForCanary, refusalOf, type Standing, standingOf } from "./offers.ts";
import type { StateOfPatch } from "./patch-state.ts";
import { has, type Program } from "./program.ts";
import {
  type Config,
  type Consulted,
  initialState,
  type Notice,
  type Observation,
  type Request,
  type Result,
  type State,
  type Transition,
  type Write,
} from "./state.ts";
import type { Turns } from "./turns.ts";

interface Surroundings {
  readonly program: Program;
  readonly turns: Turns;
  /** Reads the versions of the stored settings now. Returns undefined if they cannot be read. */
  readonly readSources: () => Promise<Target["sources"] | undefined>;
  readonly host: {
    readonly nowMs: () => number;
    /** Returns early when the signal aborts. */
    readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
    readonly log: (message: string) => void;
    /** Called when `offer` would give another result. */
    readonly onChange: () => void;
    /** The canary may have ended already. */
    readonly onFailedCanary: (target: Target, cause: string) => void;
  };
}

function failureOf(error: unknown): Result {
  if (!(error instanceof EtcdError)) throw error;
  return { kind: "cluster-failed", message: error.message, isDenied: isPermissionDenied(error) };
}

export class Rollout {
  readonly #surroundings: Surroundings;
  #state: State;
  #wakeUp = new AbortController();
  #lastMessage = "";

  constructor(config: Config, surroundings: Surroundings) {
    this.#state = initialState(config);
    this.#surroundings = surroundings;
  }

  /** If this returns false, offer the stored settings. A failed canary is admitted, so that `offer` reports it. */
  admitsCanary(canary: string, stored: Uint8Array): boolean {
    if (isReadyForCanary(this.#state, stored)) return true;
    this.#observe({ kind: "canary-deferred", canary });
    return refusalOf(this.#state, canary) !== undefined;
  }

  /** Makes these the settings to deliver, unless they are a canary that has failed. Says how far they have come. */
  offer(target: Target, stateOfPatch: StateOfPatch): Standing {
    this.#observe({ kind: "offered", target, stateOfPatch });
    return standingOf(this.#state, target);
  }

  get hasBeenHealthy(): boolean {
    return this.#state.program.start === "over";
  }

  /** Call it when the program has exited. */
  wake(): void {
    this.#wakeUp.abort();
  }

  /** Runs until the signal aborts, or until the program has exited and no change is the cause. */
  async run(signal: AbortSignal): Promise<void> {
    const { program, turns } = this.#surroundings;
    const stop = (): void => void this.#observe({ kind: "stop" });
    if (signal.aborted) stop();
    signal.addEventListener("abort", stop, { once: true });
    try {
      let result: Result = { kind: "loaded", lastGood: await loadLastGood(program) };
      for (;;) {
        const { writes, request }: Transition = this.#observe(result);
        for (const write of writes) await this.#write(write).catch(failureOf);
        assert(request !== undefined, "a result leads to the next request");
        if (request.kind === "end") return;
        result = await this.#perform(request, signal).catch(failureOf);
      }
    } finally {
      await turns.leave();
    }
  }

  #observe(observation: Observation): Transition {
    const transition = next(this.#state, observation);
    this.#state = transition.state;
    for (const notice of transition.notices) this.#notify(notice);
    return transition;
  }

  #notify(notice: Notice): void {
    const { host } = this.#surroundings;
    switch (notice.kind) {
      case "log":
        if (notice.message !== this.#lastMessage) host.log(notice.message);
        this.#lastMessage = notice.message;
        return;
      case "canary-failed":
        return host.onFailedCanary(notice.target, notice.cause);
      case "changed":
        return host.onChange();
      case "wake":
        return this.wake();
      default:
        return unreachable(notice);
    }
  }

  async #write(write: Write): Promise<void> {
    const { program, turns } = this.#surroundings;
    switch (write.kind) {
      case "save":
        return program.save(write.name, write.content);
      case "store": {
        const { attempt, trial } = write;
        const revision = await turns.record(attempt);
        if (attempt.failed) this.#observe({ kind: "failure-stored", trial, revision });
        return;
      }
      case "mark-interrupted":
        return turns.markInterrupted(write.attempt);
      case "leave":
        return turns.leave();
      default:
        return unreachable(write);
    }
  }

  async #perform(request: Exclude<Request, { kind: "end" }>, stop: AbortSignal): Promise<Result> {
    const { program, turns, host } = this.#surroundings;
    const check = async () => ({ health: await program.check(), nowMs: host.nowMs() });
    switch (request.kind) {
      case "look":
        if (request.afterMs > 0) await host.pause(request.afterMs, this.#wakeUp.signal);
        this.#wakeUp = new AbortController();
        return { kind: "looked", ...(await check()), found: await program.inspect() };
      case "check":
        if (request.afterMs > 0) await host.pause(request.afterMs, stop);
        return { kind: "checked", ...(await check()) };
      case "consult":
        return this.#consult(request);
      case "enter":
        return { kind: "entered", wasWaiting: !(await turns.enter(() => this.wake())) };
      case "begin":
        return { kind: "begun", hasTurn: await turns.begin(request.attempt) };
      case "deliver": {
        const isThere = has(await program.inspect(), request.content);
        const failure = isThere ? undefined : await program.deliver(request.content, request);
        return { kind: "delivered", failure, nowMs: host.nowMs() };
      }
      case "remove":
        await turns.remove(request.attempts);
        return { kind: "removed" };
      default:
        return unreachable(request);
    }
  }

  async #consult({ isOptional, readsSources }: Request & { kind: "consult" }): Promise<Consulted> {
    const { turns, readSources } = this.#surroundings;
    const hasTurn = await turns.isMine();
    const attempts = await turns.attempts().catch((error: unknown) => {
      if (isOptional && isPermissionDenied(error)) return [];
      throw error;
    });
    if (!readsSources) return { kind: "consulted", hasTurn, attempts, sources: "not-read" };
    return { kind: "consulted", hasTurn, attempts, sources: (await readSources()) ?? "unreadable" };
  }
}
