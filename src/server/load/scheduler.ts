import type { ServerCall } from "../../io/grpc/index.ts";
import type { Clock } from "../../io/host/index.ts";
import { Gate, type Step } from "./gate.ts";
import { type Job, Task, type TaskHost } from "./task.ts";

/** The time that queued steps get in one round of the event loop. */
const roundMs = 2;
/**
 * A light call that arrived during a round needs one iteration of the event loop for raft's turn, and
 * one to write its answer. Both are left free. An empty iteration takes a few microseconds.
 */
const freeIterations = 2;
/** A job should end its step after this long. */
export const stepMs = 0.5;
/**
 * The writes that may be in the log and not yet applied. A light client's write waits behind at most
 * twice this.
 */
const writeBytesMax = 2 * 1024 * 1024;
/**
 * Between distant members, that limit would cap the rate. It grows to this many times what the members
 * apply in one round trip, so a narrow link does not raise it.
 */
const distantFactor = 4;
const distantWriteBytesMax = 16 * 1024 * 1024;
/** The rate of writes is measured for at least this long. */
const rateMs = 100;
/**
 * Fairness has a price: queueing takes time, and on a slow disk the limit on writes caps their rate. So
 * while only one method and prefix of one client has called for this long, its bursts and its writes may
 * be four times as large.
 */
const aloneAfterMs = 10_000;
const aloneFactor = 4;
const abandonedBytesMax = 16 * 1024 * 1024;
/** Hashes delay compaction, so only this many run at a time. */
const hashesMax = 2;
/** Parsing a request and writing its answer happen outside its steps, so they are estimated. */
const msPerStep = 0.003;
const msPerSentByte = 1e-6;
/**
 * Watch events are sent as their writes are applied, without a queue, until they have cost this much in a
 * round. It is generous, because a watcher that must catch up from history costs more than a delivery.
 */
const eventsMsMax = 24;
/** The database says nothing when its backlog shrinks, so writes that wait for that look this often. */
const backlogPollMs = 10;

export interface SchedulerDeps {
  readonly clock: Pick<Clock, "nowMs" | "later" | "after">;
  /** While this is true, queued writes wait, and leave the database's remaining room to light clients. */
  readonly isNearBacklog: () => boolean;
  /** The time on the network that a write takes. */
  readonly commitRoundTripMs: () => number;
  /** Ends a call whose job has thrown. */
  readonly fail: (call: ServerCall, error: unknown) => void;
}

/** Decides when the work of each call runs. */
export class Scheduler {
  /** In bytes. A proposal holds its permit until it finishes, or may be lost. */
  readonly writes: Gate;
  /** In bytes. Queued writes whose clients have left, and which the memory budget no longer covers. */
  readonly abandonedWrites: Gate;
  readonly hashes: Gate;
  /** In milliseconds. The sum spans rounds until it reaches the limit, so a light load sets no callback. */
  readonly #time: Gate;
  readonly #deps: SchedulerDeps;
  readonly #host: TaskHost;
  #lastGroup: object | undefined;
  #sharedUntilMs = -Infinity;
  #distantWriteBytes = 0;
  #rateSince = { ms: 0, bytes: 0, roundTripMs: 0 };
  #eventsMs = 0;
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

  /** Steps that are queued. */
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

  /** Runs the first step at once. A job that owns a pin or a copy needs that, because its `finally` runs only once it has begun. */
  startNow(call: ServerCall, job: Job): void {
    this.start(call, job, true);
  }

  /** For a job that may outlive its call. Returns the task, which the caller closes, unless it is done. */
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

  /** Runs one step in a later round. `extraMs` is the time of work that it sets off. */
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
    this.#time.resize({ limit: roundMs, burstLimit: 2 * factor * roundMs });
    const limit = Math.max(factor * writeBytesMax, this.#distantWriteBytes);
    this.writes.resize({ limit, burstLimit: 2 * limit });
  }

  #measureWrites(nowMs: number): void {
    const since = this.#rateSince;
    if (nowMs - since.ms < Math.max(rateMs, 2 * since.roundTripMs)) return;
    const [bytes, roundTripMs] = [this.writes.returned, this.#deps.commitRoundTripMs()];
    const tripBytes = ((bytes - since.bytes) * roundTripMs) / (nowMs - since.ms);
    this.#distantWriteBytes = Math.min(distantWriteBytesMax, distantFactor * tripBytes);
    this.#rateSince = { ms: nowMs, bytes, roundTripMs };
  }

  /** Only the difference between two of these means something. */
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
    this.#measureWrites(nowMs);
    this.#setLimits(nowMs >= this.#sharedUntilMs ? aloneFactor : 1);
    this.#eventsMs = 0;
    time.reset();
    time.drain(nowMs);
    this.hashes.drain(nowMs);
    if (this.writes.waiting > 0 && this.#deps.isNearBacklog()) this.#pollLater();
    else this.writes.drain(nowMs);
    this.#isRoundDue = false;
    if (time.waiting > 0 || time.used >= time.limit) this.#askForRound();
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
