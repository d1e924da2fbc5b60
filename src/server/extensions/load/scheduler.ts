// A member has one thread for Raft and for all its clients, so one expensive request, or a flood of
// cheap ones, could delay heartbeats and every other client. Requests therefore run as jobs of
// short steps (task.ts), and the scheduler shares out the time for those steps.
import type { ServerCall } from "../../../io/grpc/index.ts";
import type { Clock } from "../../../io/host/index.ts";
import { Gate, type Step } from "./gate.ts";
import { type Job, Task, type TaskHost } from "./task.ts";

/** The time that queued steps may use in one round of the scheduler. */
const roundMs = 2;
/**
 * The iterations of the event loop that are left free between two rounds. A light request that
 * arrived during a round needs one for the Raft turn, and one to write its response. An empty
 * iteration takes only a few microseconds.
 */
const freeIterations = 2;
/**
 * If the free iterations took longer than this, the member is short of CPU time, and rounds of
 * `roundMs` would let the queue grow without end. The round then lasts half as long as they did.
 */
const slowIterationsMs = 50;
const roundMsMax = 200;
/** A job should end its step after this long. */
export const stepMs = 0.5;
/**
 * The limit on the bytes of writes that are proposed but not yet applied. Bursts may double it, so
 * a light client's write waits behind at most twice this amount.
 */
const writeBytesMax = 2 * 1024 * 1024;
/**
 * When members are far apart, `writeBytesMax` would cap the throughput. The limit therefore grows
 * to this multiple of the bytes that are applied during one round trip. It is based on the measured
 * rate, so it does not grow on a link with little bandwidth.
 */
const distantFactor = 4;
const distantWriteBytesMax = 16 * 1024 * 1024;
/** The rate of writes is measured for at least this long. */
const rateMs = 100;
/**
 * Fairness has a cost: queueing takes time, and on a slow disk the limit on writes caps their rate.
 * If all requests for this long have had the same client, method and prefix, there is no other
 * traffic to protect, so the limits on bursts and writes are multiplied by `aloneFactor`.
 */
const aloneAfterMs = 10_000;
const aloneFactor = 4;
const abandonedBytesMax = 16 * 1024 * 1024;
/** Hashes delay compaction, so only this many run at a time. */
const hashesMax = 2;
/**
 * Estimates for parsing a request and writing its response, which happen outside the measured
 * steps.
 */
const msPerStep = 0.003;
const msPerSentByte = 1e-6;
/**
 * Watch events bypass the queue and are sent as their writes are applied, until their estimated
 * cost in one round reaches this limit. The limit is generous, because a watcher that falls behind
 * must catch up from history, which costs more than delivering the events now.
 */
const eventsMsMax = 24;
/** How often blocked writes poll the database, which does not signal when its backlog shrinks. */
const backlogPollMs = 10;

export interface SchedulerDeps {
  readonly clock: Pick<Clock, "nowMs" | "later" | "after">;
  /**
   * True if the database has nearly as many uncommitted changes as it allows. Queued writes then
   * keep waiting, which leaves the remaining room to light clients.
   */
  readonly isNearBacklog: () => boolean;
  /** The time that a write spends on the network before it is committed. */
  readonly commitRoundTripMs: () => number;
  /** Fails a call whose job has thrown. */
  readonly fail: (call: ServerCall, error: unknown) => void;
}

/**
 * Scheduler decides when each step of a call's job runs.
 *
 * Under light load, a step runs immediately. Once steps have used up the burst limit, further ones
 * wait in a fair queue, which is drained in rounds of `roundMs`. Between rounds, the event loop is
 * free for Raft and for I/O. The scheduler also owns the gates that limit writes and hashes.
 */
export class Scheduler {
  /**
   * Limits the bytes of writes in flight. A proposal holds its permit until it finishes or may have
   * been lost.
   */
  readonly writes: Gate;
  /**
   * Limits the bytes of queued writes whose clients have left, which the memory budget no longer
   * covers.
   */
  readonly abandonedWrites: Gate;
  readonly hashes: Gate;
  /**
   * Limits the milliseconds spent on steps. No round is requested until the total reaches the
   * limit, so a light load rarely schedules a callback.
   */
  readonly #time: Gate;
  readonly #deps: SchedulerDeps;
  readonly #host: TaskHost;
  #lastGroup: object | undefined;
  /**
   * Until this time, the member counts as having more than one kind of traffic. See `aloneAfterMs`.
   */
  #sharedUntilMs = -Infinity;
  /** The limit on writes that the measured rate and round trip call for. See `distantFactor`. */
  #distantWriteBytes = 0;
  #rateSince = { ms: 0, bytes: 0, roundTripMs: 0 };
  #eventsMs = 0;
  #roundMs = roundMs;
  #roundRequestedAtMs = 0;
  #isRoundDue = false;
  #isPollDue = false;

  constructor(deps: SchedulerDeps) {
    const { clock } = deps;
    this.#deps = deps;
    const host = { nowMs: () => clock.nowMs(), wake: () => this.#askForRound() };
    const time = new Gate({ limit: roundMs, burstLimit: 2 * roundMs }, host);
    this.#time = time;
    this.writes = new Gate({ limit: writeBytesMax, burstLimit: 2 * writeBytesMax }, host);
    this.#setLimits(aloneFactor);
    this.abandonedWrites = new Gate(
      { limit: abandonedBytesMax, burstLimit: abandonedBytesMax },
      host,
    );
    this.hashes = new Gate({ limit: hashesMax, burstLimit: hashesMax }, host);
    this.#host = {
      enqueue: time.enqueue,
      beginStep: (call) => this.#costSoFarMs(call),
      endStep: (call, mark) => this.#spend(call, this.#costSoFarMs(call) - mark),
      fail: deps.fail,
    };
  }

  /** The number of steps that are queued for time, for a write permit or for a hash permit. */
  get waiting(): number {
    return this.#time.waiting + this.writes.waiting + this.hashes.waiting;
  }

  /** Whether this round has time left to send watch events. */
  get hasEventBudget(): boolean {
    return this.#eventsMs < eventsMsMax;
  }

  /** Runs a job's first step now, or queues it. The job is closed when its call ends. */
  start(call: ServerCall, job: Job, isUrgent = false): void {
    const task = this.#begin(new Task(this.#host, call, job), isUrgent);
    if (task !== undefined) call.onEnd(() => task.close());
  }

  /**
   * Like `start`, but never queues the first step. Use it for a job that already owns a resource,
   * such as a pin or a copy of the database: a generator that is closed before it has started does
   * not run its `finally` blocks.
   */
  startNow(call: ServerCall, job: Job): void {
    this.start(call, job, true);
  }

  /**
   * Like `start`, but the job is not closed when its call ends. Returns the task, which the caller
   * must close, or undefined if the job has already finished.
   */
  startDetached(call: ServerCall, job: Job): Task | undefined {
    const task = new Task(this.#host, call, job);
    task.isDetached = true;
    return this.#begin(task, false);
  }

  #begin(task: Task, isUrgent: boolean): Task | undefined {
    // The member's own calls, such as those of a lock, have no usage.
    const group = task.call.usage?.group ?? this;
    if (group !== this.#lastGroup) this.#noteGroup(group);
    if (isUrgent || this.#time.admits(task.call)) task.run();
    else this.#time.enqueue(task);
    return task.isDone ? undefined : task;
  }

  /**
   * Queues a single step for a later round. `extraMs` is added to its cost, for work that it causes
   * elsewhere.
   */
  later(call: Step["call"], run: () => void, extraMs = 0): void {
    const timed = (): void => {
      const mark = this.#costSoFarMs(call) - extraMs;
      run();
      this.#host.endStep(call, mark);
    };
    this.#time.enqueue({ call, isLong: true, run: timed });
  }

  /** Counts a watch response against this round. */
  countEvents(bytes: number): void {
    this.#eventsMs += msPerStep + bytes * msPerSentByte;
    if (this.#eventsMs >= roundMs) this.#askForRound();
  }

  #noteGroup(group: object): void {
    if (this.#lastGroup !== undefined) {
      this.#sharedUntilMs = this.#deps.clock.nowMs() + aloneAfterMs;
      this.#setLimits(1);
    }
    this.#lastGroup = group;
  }

  #setLimits(factor: number): void {
    const burstLimit = Math.max(this.#roundMs, 2 * factor * roundMs);
    this.#time.resize({ limit: this.#roundMs, burstLimit });
    const limit = Math.max(factor * writeBytesMax, this.#distantWriteBytes);
    this.writes.resize({ limit, burstLimit: 2 * limit });
  }

  /**
   * Updates `#distantWriteBytes` from the rate at which writes have finished since the last update.
   */
  #measureWrites(nowMs: number): void {
    const since = this.#rateSince;
    if (nowMs - since.ms < Math.max(rateMs, 2 * since.roundTripMs)) return;
    const [bytes, roundTripMs] = [this.writes.returned, this.#deps.commitRoundTripMs()];
    const tripBytes = ((bytes - since.bytes) * roundTripMs) / (nowMs - since.ms);
    this.#distantWriteBytes = Math.min(distantWriteBytesMax, distantFactor * tripBytes);
    this.#rateSince = { ms: nowMs, bytes, roundTripMs };
  }

  /**
   * Returns a running total of time and estimated sending cost. A step costs the difference between
   * two readings.
   */
  #costSoFarMs({ usage }: Step["call"]): number {
    return this.#deps.clock.nowMs() + (usage?.sentBytes ?? 0) * msPerSentByte;
  }

  #spend({ usage }: Step["call"], ms: number): void {
    const time = this.#time;
    if (usage !== undefined) usage.stepsMs += ms;
    time.spend(msPerStep + Math.max(0, ms));
    if (time.used >= time.limit) this.#askForRound();
  }

  #askForRound(): void {
    if (this.#isRoundDue) return;
    this.#isRoundDue = true;
    this.#roundRequestedAtMs = this.#deps.clock.nowMs();
    this.#runRoundAfter(freeIterations);
  }

  #runRoundAfter(iterations: number): void {
    this.#deps.clock.later(() => {
      if (iterations > 0) this.#runRoundAfter(iterations - 1);
      else this.#runRound();
    });
  }

  #runRound(): void {
    const nowMs = this.#deps.clock.nowMs();
    const time = this.#time;
    const freeMs = nowMs - this.#roundRequestedAtMs;
    const isExtended = freeMs > slowIterationsMs;
    this.#roundMs = isExtended ? Math.min(freeMs / 2, roundMsMax) : roundMs;
    this.#measureWrites(nowMs);
    this.#setLimits(nowMs >= this.#sharedUntilMs ? aloneFactor : 1);
    this.#eventsMs = 0;
    time.reset();
    time.drain(nowMs);
    this.hashes.drain(nowMs);
    if (this.writes.waiting > 0 && this.#deps.isNearBacklog()) this.#pollLater();
    else this.writes.drain(nowMs);
    this.#isRoundDue = false;
    // Only another round takes an extension back.
    if (time.waiting > 0 || time.used >= time.limit || isExtended) this.#askForRound();
  }

  #pollLater(): void {
    if (this.#isPollDue) return;
    this.#isPollDue = true;
    this.#deps.clock.after(backlogPollMs, () => {
      this.#isPollDue = false;
      this.#askForRound();
    });
  }
}
