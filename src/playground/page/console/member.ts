// A cluster of one real member, which runs in step with the browser's clock, and connections to it.
import type { ClientHost, Connection } from "../../../client/wire/index.ts";
import { Code } from "../../../core/errors/index.ts";
import type { MethodHandler } from "../../../io/grpc/index.ts";
import type { Endpoint } from "../../../io/grpc-client/index.ts";
import { every } from "../../../io/host/index.ts";
import { RevisionTimeline } from "../../../server/extensions/revision-times/index.ts";
import { services } from "../../../server/rpc/index.ts";
import {
  founderOf,
  Loop,
  type MemberScope,
  RaftChecks,
  runEvent,
  SimCall,
  SimMember,
} from "../../../../sim/index.ts";
import { nameOf } from "../../engine/actions.ts";
import { Links } from "../../engine/links.ts";
import { Recording } from "../../engine/recording.ts";
import { simulatorPlan } from "../../engine/settings.ts";
import { browserClock } from "../clock.ts";
import { createHash } from "../crypto.ts";

const tickMs = 50;
/** The member's time may run this far ahead for a request, so that its response need not wait for a tick. */
const requestMs = 1;

const unimplemented: MethodHandler = {
  kind: "unary",
  handle: (call) =>
    call.end({ code: Code.Unimplemented, message: "the playground does not have this method" }),
};

export class LiveMember {
  readonly endpoint = `http://${nameOf(0)}:2379`;
  readonly #loop = new Loop();
  readonly #timeline = new RevisionTimeline();
  readonly #member: SimMember;
  readonly #methods: ReadonlyMap<string, MethodHandler>;

  constructor() {
    const loop = this.#loop;
    const slowed = simulatorPlan({ members: 3, seed: 1, actions: [] });
    const plan = {
      ...slowed,
      members: 1,
      cluster: { ...slowed.cluster, snapshotCount: 10_000, segmentBytes: 1 << 20 },
      disk: { syncUsMin: 50, syncUsMax: 100, slowSyncPpm: 0 },
    };
    const members: SimMember[] = [];
    const checks = new RaftChecks();
    const scope: MemberScope = {
      plan,
      loop,
      checks,
      connect: (deps) => links.connect(deps),
      beforeCut: ({ witness }) => checks.observe(witness),
      stopped: (_member, error) => {
        throw error;
      },
    };
    const { id } = founderOf(1, 0).local;
    this.#member = new SimMember({ index: 0, name: nameOf(0), id }, scope, { kind: "founder" });
    members.push(this.#member);
    const links = new Links({ plan, loop, members, recording: new Recording(), has: () => false });
    this.#member.start();
    while (!this.#member.isReady) this.#advance(tickMs);
    const server = this.#member.server!;
    this.#methods = services(server, {
      maxTxnOps: 128,
      maxRequestBytes: server.options.maxRequestBytes,
      sha256: () => createHash("sha256"),
      timeline: this.#timeline,
    }).methods;
    let lastMs = performance.now();
    every(browserClock, tickMs, () => {
      // A hidden tab gets few ticks, and its leases must not expire because of that.
      this.#advance(Math.min(performance.now() - lastMs, 2 * tickMs));
      lastMs = performance.now();
    });
  }

  readonly clientHost: ClientHost = {
    nowMs: () => browserClock.nowMs(),
    after: (ms, fn) => browserClock.after(ms, fn),
    random: () => Math.random(),
    dial: async (endpoint) => this.#connection(endpoint),
  };

  #advance(ms: number): void {
    const loop = this.#loop;
    const untilUs = loop.nowUs + Math.round(ms * 1000);
    for (let event; (event = loop.next(untilUs));) runEvent(event);
    loop.nowUs = untilUs;
    const revision = this.#member.server?.store.currentRevision;
    if (revision !== undefined) this.#timeline.add(revision, Date.now(), Date.now());
  }

  #connection(endpoint: Endpoint): Connection {
    const calls = new Set<SimCall>();
    const connection: Connection & { isUsable: boolean } = {
      endpoint,
      isUsable: true,
      get openCalls() {
        return calls.size;
      },
      onLeave: () => {},
      open: (request, events) => {
        const call: SimCall = new SimCall(request, events, {
          handler: this.#methods.get(request.path) ?? unimplemented,
          refusal: () => undefined,
          toServer: (run) => {
            this.#loop.after(0, this.#member.process, request.path, run);
            queueMicrotask(() => this.#advance(requestMs));
          },
          toClient: (run) => queueMicrotask(run),
          ended: () => calls.delete(call),
        });
        calls.add(call);
        return call;
      },
      retire() {
        if (!connection.isUsable) return;
        connection.isUsable = false;
        connection.onLeave();
      },
      close() {
        connection.retire();
        for (const call of calls) call.cancel();
      },
    };
    return connection;
  }
}
