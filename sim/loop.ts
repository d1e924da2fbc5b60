// The simulator's event loop. All events are in one queue, ordered by time and then by scheduling
// order. Nothing runs outside the queue, so it determines the whole run.
import { MinHeap } from "../src/base/index.ts";

/** A simulated process. Its events are dropped when it dies, and held while it is paused. */
export class Process {
  readonly name: string;
  isDead = false;
  /** No event reaches it before `Loop.resume`. */
  pausedUntilUs = 0;
  readonly backlog: SimEvent[] = [];
  /** Callbacks that follow the running one at once (Clock.soon). */
  readonly soon: (() => void)[] = [];

  constructor(name: string) {
    this.name = name;
  }
}

export interface SimEvent {
  atUs: number;
  readonly order: number;
  readonly owner: Process | undefined;
  /** The event's name in traces. */
  readonly kind: string;
  /** Extra data for traces, formatted only on demand. */
  readonly detail: unknown;
  readonly run: () => void;
}

export class Loop {
  nowUs = 0;
  /** Events run so far. */
  count = 0;
  readonly #queue = new MinHeap<SimEvent>(
    (a, b) => a.atUs < b.atUs || (a.atUs === b.atUs && a.order < b.order),
  );
  #order = 0;

  /** Runs `run` at that time, or as soon as its owner is no longer paused. */
  at(
    atUs: number,
    owner: Process | undefined,
    kind: string,
    run: () => void,
    detail?: unknown,
  ): SimEvent {
    const order = this.#order++;
    const event: SimEvent = {
      atUs: Math.max(this.nowUs, Math.round(atUs)),
      order,
      owner,
      kind,
      detail,
      run,
    };
    this.#queue.push(event);
    return event;
  }

  after(us: number, owner: Process | undefined, kind: string, run: () => void): SimEvent {
    return this.at(this.nowUs + us, owner, kind, run);
  }

  /** Pauses a process. Events that fall due meanwhile run in a burst when it resumes. */
  pause(process: Process, untilUs: number): void {
    if (untilUs <= process.pausedUntilUs) return;
    process.pausedUntilUs = untilUs;
    if (untilUs === Infinity) return;
    this.at(untilUs, undefined, "resume", () => {
      if (this.nowUs >= process.pausedUntilUs) this.resume(process);
    });
  }

  resume(process: Process): void {
    process.pausedUntilUs = 0;
    for (const event of process.backlog.splice(0)) {
      event.atUs = this.nowUs;
      this.#queue.push(event);
    }
  }

  /** Returns the next event due by `untilUs`, if any, and advances the time to it. */
  next(untilUs: number): SimEvent | undefined {
    for (;;) {
      const event = this.#queue.peek();
      if (event === undefined || event.atUs > untilUs) return undefined;
      this.#queue.pop();
      const { owner } = event;
      if (owner?.isDead) continue;
      if (owner !== undefined && owner.pausedUntilUs > event.atUs) {
        owner.backlog.push(event);
        continue;
      }
      this.nowUs = event.atUs;
      this.count++;
      return event;
    }
  }
}

/** Runs an event and then its process's `soon` callbacks. */
export function runEvent(event: SimEvent): void {
  event.run();
  const { owner } = event;
  if (owner !== undefined) drainSoon(owner);
}

export function drainSoon(process: Process): void {
  for (let rounds = 0; process.soon.length > 0 && !process.isDead; rounds++) {
    if (rounds > 1_000_000) throw new Error(`${process.name} never comes to an end at one instant`);
    process.soon.shift()!();
  }
}
