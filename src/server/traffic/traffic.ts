import {
  decodeTrafficRequest,
  encodeTrafficResponse,
  type TrafficRow,
} from "../../core/proto/index.ts";
import type { MethodHandler, RequestSink, ServerCall } from "../../io/grpc/index.ts";
import type { EtcdMember } from "../member/index.ts";
import { fail, headerOf, requireAdmin, TimeSlices, tokenOf, userNameOf } from "../rpc/index.ts";
import { FairQueue } from "./fair-queue.ts";
import { costMsOf, type Flow } from "./flow.ts";
import { FlowTable, type Method } from "./flow-table.ts";
import type { Limits } from "./limits.ts";
import { OverloadMonitor } from "./overload-monitor.ts";
import { PrefixQuotas } from "./prefix-quotas.ts";
import { type Dimension, dimensionsOf, heaviestOf, rowsOf } from "./report.ts";
import { findKey, type KeyPaths, keyPathsByMethod, keySpan } from "./request-key.ts";
import { UserRates } from "./user-rates.ts";
import { WriteWindow } from "./write-window.ts";

/** `Traffic.tick` is to be called this often. */
export const trafficTickMs = 500;
/** A report covers between one and two of these. */
const halfWindowMs = 5000;
const rowsMax = 1000;
/** A flow or client is light if the heaviest costs this many times more. */
const lightFactor = 8;
/** A flow whose recent cost is below this is light in any case. It is 1 % of a core. */
const lightMs = 10;
/** A flow counts as present for this many ticks after its last call: two seconds. */
const idleTicksMax = 4;
/** Processor time beyond this multiple of the calls' cost went to other work. */
const cpuPerCostMax = 20;
/** Accepting and closing a connection. It shows that a busy member is busy with clients. */
const msPerConnection = 0.1;

/** Only these count against a user's rate. */
const ratedMethods: ReadonlySet<string> = new Set(["Range", "Put", "DeleteRange", "Txn"]);
/** A round of small calls is nothing to these, so they alone do not justify the cost of a queue. */
const patientMethods: ReadonlySet<string> = new Set([
  "LeaseKeepAlive",
  "Status",
  "Check",
  "MemberList",
  "Compact",
]);
/** Only these wait for their share. Renewals, health checks and the rest go first. */
const queueByMethod: Readonly<Record<string, "reads" | "writes">> = {
  Range: "reads",
  LeaseTimeToLive: "reads",
  LeaseLeases: "reads",
  Put: "writes",
  DeleteRange: "writes",
  Txn: "writes",
  LeaseGrant: "writes",
  LeaseRevoke: "writes",
};

export interface TrafficDeps {
  readonly server: EtcdMember;
  /** Processor time of the main thread so far. */
  readonly cpuMs: () => number;
  /** Time that the event loop has not been idle, so far. */
  readonly activeMs: () => number;
  /** With this much unread by clients, their calls wait. */
  readonly unreadBytesMax: number;
}

interface Mark {
  readonly nowMs: number;
  readonly cpuMs: number;
  readonly activeMs: number;
  readonly uploadPauses: number;
  readonly connections: number;
}

/** Accounts for the calls of a member's clients, and decides when each begins. */
export class Traffic {
  readonly quotas: PrefixQuotas;
  readonly slices: TimeSlices;
  /** Time that calls have waited, in all. */
  waitMs = 0;
  /** The servers' count, once they exist. */
  uploadPauses = (): number => 0;
  readonly #deps: TrafficDeps;
  readonly #table: FlowTable;
  readonly #queues: Readonly<Record<"reads" | "writes", FairQueue>>;
  readonly #monitor: OverloadMonitor;
  readonly #methods = new Map<string, Method>();
  #usesQueues = false;
  #rates: UserRates | undefined;
  #atTick: Mark;
  #atHalf: Mark;
  #atWindow: Mark;

  constructor(deps: TrafficDeps) {
    const { server } = deps;
    this.#deps = deps;
    this.#table = new FlowTable({
      tokenOf: (call) => (server.auth.isEnabled ? tokenOf(call) : undefined),
      userOf: (call) => userNameOf(deps, call),
    });
    const slices = new TimeSlices(server.clock);
    const clock = {
      nowMs: () => slices.nowMs(),
      later: (run: () => void) => slices.later(run),
      after: (ms: number, run: () => void) => server.clock.after(ms, run),
    };
    const window = new WriteWindow(
      () => server.member.pendingProposals,
      () => server.isNearBacklog,
    );
    this.#queues = { reads: new FairQueue(clock), writes: new FairQueue(clock, window) };
    slices.onSettled = () => this.#queues.writes.wake();
    this.slices = slices;
    this.#monitor = new OverloadMonitor(server.log);
    this.quotas = new PrefixQuotas(server);
    this.#atTick = this.#mark();
    this.#atHalf = this.#atTick;
    this.#atWindow = this.#atTick;
  }

  get isOverloaded(): boolean {
    return this.#monitor.isOverloaded;
  }

  /** The time that `rows` covers. */
  get windowMs(): number {
    return Math.max(1, this.#deps.server.clock.nowMs() - this.#atWindow.nowMs);
  }

  rows(groupBy: readonly Dimension[]): TrafficRow[] {
    return rowsOf(this.#table.flows, groupBy, this.#cpuPerCost());
  }

  setLimits({ prefixes, callsPerSecond }: Limits): void {
    const nowMs = this.#deps.server.clock.nowMs();
    this.#rates = callsPerSecond.size > 0 ? new UserRates(callsPerSecond, nowMs) : undefined;
    this.quotas.set(prefixes);
  }

  /** Puts the accounting before each method, and adds the method that reports it. */
  wrap(methods: ReadonlyMap<string, MethodHandler>): ReadonlyMap<string, MethodHandler> {
    const wrapped = new Map<string, MethodHandler>();
    for (const [path, handler] of methods) {
      const method = this.#method(path.slice(path.lastIndexOf("/") + 1));
      const isUnary = handler.kind === "unary";
      wrapped.set(path, isUnary ? this.#unary(method, handler) : this.#stream(method, handler));
    }
    return wrapped.set("/quoratepb.Traffic/Traffic", {
      kind: "unary",
      handle: (call, request) => this.#report(call, request),
    });
  }

  /** The flow under which a watcher of this key counts. */
  watcherFlow(call: ServerCall, key: Uint8Array): Flow {
    keySpan.start = 0;
    keySpan.end = key.length;
    return this.#table.flowOf(call, this.#method("Watch"), key);
  }

  tick(): void {
    const [before, now] = [this.#atTick, this.#mark()];
    this.#atTick = now;
    const elapsedMs = now.nowMs - before.nowMs;
    const { costMs: callsMs, waitMs, unreadBytes, waitingCalls } = this.#tickFlows(elapsedMs);
    const costMs = callsMs + msPerConnection * (now.connections - before.connections);
    this.waitMs += waitMs;
    const isBacklogged =
      unreadBytes >= this.#deps.unreadBytesMax ||
      waitingCalls > 1 ||
      now.uploadPauses > before.uploadPauses;
    const [cpuMs, activeMs] = [now.cpuMs - before.cpuMs, now.activeMs - before.activeMs];
    const load = { elapsedMs, activeMs, cpuMs, costMs, waitMs, isBacklogged };
    this.#monitor.tick(load, () => ({ row: this.#heaviest(), windowMs: this.windowMs }));
    if (now.nowMs - this.#atHalf.nowMs < halfWindowMs) return;
    this.#atWindow = this.#atHalf;
    this.#atHalf = now;
    this.#table.advanceWindow();
  }

  /** Updates each flow's recent cost, and finds which are light. */
  #tickFlows(
    elapsedMs: number,
  ): Record<"costMs" | "waitMs" | "unreadBytes" | "waitingCalls", number> {
    const { flows } = this.#table;
    const sums = { costMs: 0, waitMs: 0, unreadBytes: 0, waitingCalls: 0 };
    let [flowMsMax, groupMsMax, clientMsMax] = [0, 0, 0];
    for (const { client, group } of flows) {
      client.recentMs = 0;
      group.recentMs = 0;
      group.spentMs = 0;
    }
    for (const flow of flows) {
      flow.waitMs += flow.waitingCalls * elapsedMs;
      const { costMs, waitMs } = flow.tick();
      sums.costMs += costMs;
      sums.waitMs += waitMs;
      sums.unreadBytes += flow.unreadBytes;
      sums.waitingCalls += flow.waitingCalls;
      flow.client.recentMs += flow.recentMs;
      flow.group.recentMs += flow.recentMs;
      groupMsMax = Math.max(groupMsMax, flow.group.recentMs);
      flowMsMax = Math.max(flowMsMax, flow.recentMs);
      clientMsMax = Math.max(clientMsMax, flow.client.recentMs);
    }
    // A calm member is ready for a flood, which the next tick would see too late.
    const isCalm = clientMsMax < lightFactor * lightMs;
    let [hasLight, hasUrgent] = [false, false];
    for (const flow of flows) {
      const { client, group } = flow;
      const isSmall = client.recentMs < lightMs || client.recentMs * lightFactor <= clientMsMax;
      group.isLight = isSmall || group.recentMs * lightFactor <= groupMsMax;
      flow.isOutweighed = flow.recentMs * lightFactor <= flowMsMax;
      flow.isLight = group.isLight || flow.isOutweighed;
      if (!(isCalm || flow.isLight) || flow.idleTicks > idleTicksMax) continue;
      hasLight = true;
      hasUrgent ||= !patientMethods.has(flow.method);
    }
    this.slices.isContended = hasLight;
    this.#usesQueues = hasUrgent;
    for (const queue of Object.values(this.#queues)) queue.isDraining = !hasUrgent;
    return sums;
  }

  #method(name: string): Method {
    const method = this.#methods.get(name) ?? { name, id: this.#methods.size };
    this.#methods.set(name, method);
    return method;
  }

  #count(call: ServerCall, method: Method, paths: KeyPaths, request: Uint8Array): Flow {
    findKey(request, paths);
    const flow = this.#table.flowOf(call, method, request);
    flow.countRequest(request.length);
    return flow;
  }

  #unary(method: Method, handler: MethodHandler & { kind: "unary" }): MethodHandler {
    const paths = keyPathsByMethod[method.name] ?? [];
    const isRated = ratedMethods.has(method.name);
    const kind = queueByMethod[method.name];
    const queue = kind && this.#queues[kind];
    const handle = (call: ServerCall, request: Uint8Array): void => {
      const flow = this.#count(call, method, paths, request);
      call.usage = flow;
      if (isRated && this.#rates !== undefined && this.#isOverRate(call, flow)) return;
      if (queue !== undefined && (this.#usesQueues || queue.size > 0)) {
        queue.begin(flow, call, handler, request);
      } else handler.handle(call, request);
    };
    return { kind: "unary", handle };
  }

  #stream(method: Method, handler: MethodHandler & { kind: "stream" }): MethodHandler {
    const paths = keyPathsByMethod[method.name] ?? [];
    const open = (call: ServerCall): RequestSink => {
      const sink = handler.open(call);
      const message = (request: Uint8Array): void => {
        const flow = this.#count(call, method, paths, request);
        // Unread bytes must be taken from the flow that they were added to. A watch picks its own.
        if (call.bufferedBytes === 0 && method.name !== "Watch") call.usage = flow;
        if (method.name === "RangeStream" && this.#isOverRate(call, flow)) return;
        sink.message(request);
      };
      return { message, halfClose: () => sink.halfClose() };
    };
    return { ...handler, open };
  }

  #isOverRate(call: ServerCall, flow: Flow): boolean {
    const refusal = this.#rates?.take(flow.client.name, this.#deps.server.clock);
    if (refusal === undefined) return false;
    flow.refusedCalls++;
    call.end(refusal);
    return true;
  }

  #report(call: ServerCall, bytes: Uint8Array): void {
    try {
      requireAdmin(this.#deps, call);
      const request = decodeTrafficRequest(bytes);
      const rows = this.rows(dimensionsOf(request.groupBy));
      const limit = request.limit > 0 ? Math.min(request.limit, rowsMax) : rowsMax;
      const response = encodeTrafficResponse({
        header: headerOf(this.#deps),
        windowMs: Math.ceil(this.windowMs),
        rows: rows.slice(0, limit),
        more: rows.length > limit,
        culprit: this.isOverloaded ? this.#heaviest() : undefined,
        quotas: this.quotas.report(),
      });
      call.reply(response);
    } catch (error) {
      fail(this.#deps, call, error);
    }
  }

  #heaviest(): TrafficRow | undefined {
    return heaviestOf(this.#table.flows, this.#cpuPerCost());
  }

  /** The main thread's processor time is divided among the flows in proportion to their cost. */
  #cpuPerCost(): number {
    let costMs = 0;
    for (const flow of this.#table.flows) costMs += costMsOf(flow.inWindow());
    const cpuMs = this.#deps.cpuMs() - this.#atWindow.cpuMs;
    return costMs > 0 && cpuMs > 0 ? Math.min(cpuPerCostMax, cpuMs / costMs) : 1;
  }

  #mark(): Mark {
    const { server, cpuMs, activeMs } = this.#deps;
    const uploadPauses = this.uploadPauses();
    return {
      nowMs: server.clock.nowMs(),
      cpuMs: cpuMs(),
      activeMs: activeMs(),
      uploadPauses,
      connections: this.#table.newConnections,
    };
  }
}
