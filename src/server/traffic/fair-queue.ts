// Start-time fair queueing of calls. Each round of the event loop begins about a millisecond of work.
// When more arrives, clients get equal shares of cost, and a client's flows share its part equally.
import { MinHeap, ownBytes } from "../../base/index.ts";
import type { ServerCall } from "../../io/grpc/index.ts";
import type { Clock } from "../../io/host/index.ts";
import type { Client, Flow } from "./flow.ts";
import type { WriteWindow } from "./write-window.ts";

const roundCostMs = 1;
const drainingRoundCostMs = 20;
/** A flow keeps its turn for this much cost, so that the answers to small calls share a socket write. */
const quantumMs = 0.5;
/** Further calls are not queued, so that the queue refuses nothing and still has a bound. */
const queuedCallsMax = 65_536;
/** A full window is checked this often, because the member's own proposals do not call `wake`. */
const recheckMs = 10;

interface Handler {
  handle(call: ServerCall, request: Uint8Array): void;
}

interface QueuedCall {
  readonly call: ServerCall;
  readonly handler: Handler;
  /** Undefined if the call keeps its request. */
  readonly request: Uint8Array | undefined;
  readonly costMs: number;
  readonly sinceMs: number;
  next: QueuedCall | undefined;
}

/** Takes turns with others by `tag`, the virtual time at which its calls so far are paid for. */
interface Tagged {
  tag: number;
  /** Breaks ties between tags, in order of arrival. */
  readonly number: number;
}

const isEarlier = (a: Tagged, b: Tagged): boolean => (a.tag - b.tag || a.number - b.number) < 0;

interface ClientQueue extends Tagged {
  readonly client: Client;
  readonly flows: MinHeap<FlowQueue>;
  /** The tag of the flow that it ran last. */
  virtualMs: number;
}

interface FlowQueue extends Tagged {
  readonly flow: Flow;
  first: QueuedCall | undefined;
  last: QueuedCall;
}

export class FairQueue {
  size = 0;
  /** While set, rounds are long and ignore the window. Otherwise a saturated queue never empties. */
  isDraining = false;
  readonly #clock: Pick<Clock, "nowMs" | "later" | "after">;
  readonly #window: WriteWindow | undefined;
  readonly #queues = new Map<Flow, FlowQueue>();
  readonly #clients = new Map<Client, ClientQueue>();
  readonly #heap = new MinHeap<ClientQueue>(isEarlier);
  #numbers = 0;
  #virtualMs = 0;
  /** Spans rounds until it reaches the limit, so that a light load schedules nothing. */
  #spentMs = 0;
  /** Cost of the calls that went first, since the round was full. */
  #firstMs = 0;
  #state: "open" | "roundIsDue" | "windowIsFull" = "open";
  /** When the queue last closed or ran. Calls that arrive within a round share one reading of the clock. */
  #closedMs = 0;
  #isRecheckDue = false;

  /** With a `window`, calls also wait while that is full. */
  constructor(clock: Pick<Clock, "nowMs" | "later" | "after">, window?: WriteWindow) {
    this.#clock = clock;
    this.#window = window;
  }

  /** Hands the call to its handler now, or at its turn. `request` is borrowed. */
  begin(flow: Flow, call: ServerCall, handler: Handler, request: Uint8Array): void {
    const costMs = flow.costOf(request.length);
    if (this.#state === "open" && this.#window?.isFull === true) this.#waitForWindow();
    if (this.#state === "open") {
      this.#spentMs += costMs;
      const moreMs = this.#run(flow, call, handler, request, costMs);
      this.#spentMs += moreMs;
      if (this.#spentMs >= roundCostMs && this.#state === "open") this.#askForRound();
      return;
    }
    if (
      flow.goesFirst &&
      this.#firstMs < roundCostMs &&
      this.#queues.get(flow)?.first === undefined
    ) {
      this.#firstMs += costMs;
    } else if (this.size < queuedCallsMax) {
      const own = call.keepsRequest === true ? undefined : ownBytes(request);
      const sinceMs = this.#state === "roundIsDue" ? this.#closedMs : this.#clock.nowMs();
      return this.#enqueue(flow, { call, handler, request: own, costMs, sinceMs, next: undefined });
    }
    this.#run(flow, call, handler, request, costMs);
  }

  /** To be called when the window may have room. */
  wake(): void {
    if (this.#state === "windowIsFull") this.#askForRound();
  }

  /** Returns how much more than `costMs` the handler has booked. A new flow's cost is not known before. */
  #run(
    flow: Flow,
    call: ServerCall,
    handler: Handler,
    request: Uint8Array,
    costMs: number,
  ): number {
    const { readMs } = flow;
    this.#window?.add(call, request.length);
    handler.handle(call, request);
    return Math.max(0, flow.readMs - readMs - costMs);
  }

  #enqueue(flow: Flow, queued: QueuedCall): void {
    this.size++;
    const known = this.#queues.get(flow);
    if (known !== undefined) {
      if (known.first === undefined) known.first = queued;
      else known.last.next = queued;
      known.last = queued;
      return;
    }
    const { client } = flow;
    const number = this.#numbers++;
    let parent = this.#clients.get(client);
    if (parent === undefined) {
      const flows = new MinHeap<FlowQueue>(isEarlier);
      parent = { client, flows, tag: this.#virtualMs, number, virtualMs: 0 };
      this.#clients.set(client, parent);
      this.#heap.push(parent);
    }
    const queue = { flow, tag: parent.virtualMs, number, first: queued, last: queued };
    this.#queues.set(flow, queue);
    parent.flows.push(queue);
  }

  #askForRound(): void {
    this.#state = "roundIsDue";
    this.#closedMs = this.#clock.nowMs();
    this.#clock.later(() => this.#runRound());
  }

  #waitForWindow(): void {
    this.#state = "windowIsFull";
    if (this.#isRecheckDue) return;
    this.#isRecheckDue = true;
    this.#clock.after(recheckMs, () => {
      this.#isRecheckDue = false;
      this.wake();
    });
  }

  get #mayRun(): boolean {
    if (this.isDraining) return this.#spentMs < drainingRoundCostMs;
    return this.#spentMs < roundCostMs && this.#window?.isFull !== true;
  }

  #runRound(): void {
    const nowMs = this.#clock.nowMs();
    this.#spentMs = 0;
    this.#firstMs = 0;
    while (this.size > 0 && this.#mayRun) this.#runNext(nowMs);
    if (this.#spentMs >= roundCostMs) this.#askForRound();
    else if (this.size > 0) this.#waitForWindow();
    else this.#open();
  }

  /**
   * Runs one quantum of the flow whose turn it is. A queue that has run empty keeps its place until its
   * next turn, so that a client with one costly call at a time pays for it.
   */
  #runNext(nowMs: number): void {
    const parent = this.#heap.pop()!;
    this.#virtualMs = parent.tag;
    const queue = parent.flows.pop();
    if (queue === undefined) return void this.#clients.delete(parent.client);
    parent.virtualMs = queue.tag;
    if (queue.first === undefined) this.#queues.delete(queue.flow);
    else {
      const costMs = this.#runQuantum(queue, nowMs);
      queue.tag += costMs;
      parent.tag += costMs;
      parent.flows.push(queue);
    }
    this.#heap.push(parent);
  }

  #runQuantum(queue: FlowQueue, nowMs: number): number {
    const startMs = this.#spentMs;
    do {
      const queued = queue.first!;
      const { call, handler, request, sinceMs, costMs } = queued;
      queue.first = queued.next;
      // Once it is in V8's old generation, it would keep all later calls alive.
      queued.next = undefined;
      this.size--;
      queue.flow.waitMs += nowMs - sinceMs;
      if (call.ended) continue;
      this.#spentMs += costMs;
      const moreMs = this.#run(queue.flow, call, handler, request ?? call.keptRequest!(), costMs);
      this.#spentMs += moreMs;
    } while (queue.first !== undefined && this.#spentMs - startMs < quantumMs && this.#mayRun);
    return this.#spentMs - startMs;
  }

  #open(): void {
    this.#state = "open";
    this.#queues.clear();
    this.#clients.clear();
    while (this.#heap.pop() !== undefined);
  }
}
