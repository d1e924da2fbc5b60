// Start-time fair queueing of calls. Each round of the event loop begins a few milliseconds of work.
// When more arrives, clients get equal shares of cost, and a client's flows share its part equally.
import { MinHeap } from "../../base/index.ts";
import type { ServerCall } from "../../io/grpc/index.ts";
import type { Clock } from "../../io/host/index.ts";
import type { Flow } from "./flow.ts";

const roundCostMs = 2;
/** A flow keeps its turn for this much cost, so that the answers to small calls share a socket write. */
const quantumMs = 0.25;
/** Further calls are not queued, so that the queue refuses nothing and still has a bound. */
const queuedCallsMax = 65_536;

interface QueuedCall {
  readonly call: Pick<ServerCall, "ended">;
  readonly costMs: number;
  readonly sinceMs: number;
  readonly run: () => void;
  next: QueuedCall | undefined;
}

interface FlowQueue {
  readonly flow: Flow;
  /** Breaks ties between tags, in order of arrival. */
  readonly number: number;
  first: QueuedCall;
  last: QueuedCall;
}

export class FairQueue {
  /** Whether some clients ask much more than others. Among equals, a queue would only cost time. */
  isContended = false;
  size = 0;
  readonly #clock: Pick<Clock, "nowMs" | "later">;
  readonly #queues = new Map<Flow, FlowQueue>();
  readonly #heap = new MinHeap<FlowQueue>(
    (a, b) => (a.flow.finishTag - b.flow.finishTag || a.number - b.number) < 0,
  );
  #numbers = 0;
  #virtualMs = 0;
  /** Spans rounds until it reaches the limit, so that a light load schedules nothing. */
  #spentMs = 0;
  #isRoundFull = false;

  constructor(clock: Pick<Clock, "nowMs" | "later">) {
    this.#clock = clock;
  }

  /** Returns true, and counts the call, if it may begin now. Otherwise `enqueue` must follow. */
  admits(costMs: number): boolean {
    if (this.#isRoundFull) return this.size >= queuedCallsMax;
    this.#spentMs += costMs;
    if (this.#spentMs >= roundCostMs) this.#endRound();
    return true;
  }

  enqueue(flow: Flow, call: QueuedCall["call"], costMs: number, run: () => void): void {
    const queued = { call, costMs, run, sinceMs: this.#clock.nowMs(), next: undefined };
    this.size++;
    const known = this.#queues.get(flow);
    if (known !== undefined) {
      known.last.next = queued;
      known.last = queued;
      return;
    }
    const queue = { flow, number: this.#numbers++, first: queued, last: queued };
    flow.finishTag = Math.max(flow.finishTag, this.#virtualMs);
    flow.client.waitingFlows++;
    this.#queues.set(flow, queue);
    this.#heap.push(queue);
  }

  #endRound(): void {
    this.#isRoundFull = true;
    this.#clock.later(() => this.#runRound());
  }

  #runRound(): void {
    const nowMs = this.#clock.nowMs();
    this.#spentMs = 0;
    while (this.size > 0 && this.#spentMs < roundCostMs) this.#runNext(nowMs);
    if (this.#spentMs >= roundCostMs) this.#endRound();
    else this.#isRoundFull = false;
  }

  /** Runs one quantum of the flow whose turn it is. */
  #runNext(nowMs: number): void {
    const queue = this.#heap.pop()!;
    const { flow } = queue;
    const endMs = Math.min(this.#spentMs + quantumMs, roundCostMs);
    this.#virtualMs = flow.finishTag;
    for (;;) {
      const { first } = queue;
      const costMs = first.call.ended ? 0 : first.costMs;
      this.size--;
      this.#spentMs += costMs;
      flow.finishTag += costMs * flow.client.waitingFlows;
      flow.waitMs += nowMs - first.sinceMs;
      const isTurnOver = first.next === undefined || this.#spentMs >= endMs;
      if (first.next === undefined) {
        flow.client.waitingFlows--;
        this.#queues.delete(flow);
      } else {
        queue.first = first.next;
        if (isTurnOver) this.#heap.push(queue);
      }
      if (!first.call.ended) first.run();
      if (isTurnOver) return;
    }
  }
}
