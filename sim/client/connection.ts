// A client's connection to a member's current process. Messages keep their order.
import { createHash } from "node:crypto";
import type { RandomSource } from "../../src/base/index.ts";
import type { ClientHost, Connection } from "../../src/client/wire/index.ts";
import { Code, errors } from "../../src/core/errors/index.ts";
import type {
  CallEvents,
  CallRequest,
  ClientCall,
  Endpoint,
} from "../../src/io/grpc-client/index.ts";
import type { EtcdMember } from "../../src/server/member/index.ts";
import {
  monitorLeader,
  requiresLeader,
  type Services,
  services,
} from "../../src/server/rpc/index.ts";
import type { Process } from "../loop.ts";
import type { SimMember } from "../member/member.ts";
import type { World } from "../world.ts";
import { SimCall } from "./call.ts";

interface Host extends Pick<ClientHost, "after" | "nowMs"> {
  readonly world: World;
  readonly source: RandomSource;
  readonly connections: Set<SimConnection>;
  readonly answerDelayMs: number;
}

const delayMsMax = 20;
/** A machine without power sends no reset. The client's keepalive ends such a connection. */
const keepaliveMs = 20_000;

const served = new WeakMap<EtcdMember, Services>();

export function servicesOf(server: EtcdMember): Services {
  let found = served.get(server);
  if (found === undefined) {
    const { maxRequestBytes } = server.options;
    found = services(server, {
      maxTxnOps: 128,
      maxRequestBytes,
      sha256: () => createHash("sha256"),
    });
    monitorLeader(server, found);
    served.set(server, found);
  }
  return found;
}

export class SimConnection implements Connection {
  readonly endpoint: Endpoint;
  isUsable = true;
  onLeave = (): void => {};
  readonly #host: Host;
  readonly #world: World;
  readonly #member: SimMember;
  readonly #process: Process;
  readonly #services: Services;
  readonly #delayMs: number;
  readonly #calls = new Set<SimCall>();
  #lastAnswerMs = 0;
  #isDying = false;
  #isSilent = false;

  constructor(host: Host, endpoint: Endpoint, member: SimMember) {
    this.endpoint = endpoint;
    this.#host = host;
    this.#world = host.world;
    this.#member = member;
    this.#process = member.process!;
    this.#services = servicesOf(member.server!);
    this.#delayMs = 1 + host.source.below(delayMsMax);
  }

  get openCalls(): number {
    return this.#calls.size;
  }

  open(request: CallRequest, events: CallEvents): ClientCall {
    const call: SimCall = new SimCall(request, events, {
      handler: this.#services.methods.get(request.path)!,
      refusal: (server) =>
        requiresLeader(server) && this.#member.server!.loop.lead === 0n
          ? errors.noLeader()
          : undefined,
      toServer: (run) => this.#toServer(run, request.path),
      toClient: (run) => this.#toClient(run),
      ended: () => this.#calls.delete(call),
    });
    this.#calls.add(call);
    return call;
  }

  retire(): void {
    if (!this.isUsable) return;
    this.isUsable = false;
    this.onLeave();
  }

  close(): void {
    this.#host.connections.delete(this);
    this.retire();
    const status = { code: Code.Unavailable, message: "error reading from server: EOF" };
    for (const call of this.#calls) call.fail(status);
  }

  /** Drops all messages from now on, as a NAT does that has forgotten the connection. */
  silence(): void {
    if (this.#isSilent) return;
    this.#isSilent = true;
    this.#host.after(keepaliveMs, () => this.close());
  }

  /** Breaks the connection when its member has died: mostly at once, sometimes after a long silence. */
  noticeDeath(): void {
    if (this.#isDying || !this.#process.isDead) return;
    this.#isDying = true;
    if (this.#host.source.below(4) === 0) this.silence();
    else this.#host.after(this.#delayMs, () => this.close());
  }

  #toClient(run: () => void): void {
    if (this.#process.isDead || this.#isSilent) return;
    const nowMs = this.#host.nowMs();
    // An answer does not overtake an earlier one when the delay ends.
    const waitMs = Math.max(this.#delayMs + this.#host.answerDelayMs, this.#lastAnswerMs - nowMs);
    this.#lastAnswerMs = nowMs + waitMs;
    this.#host.after(waitMs, run);
  }

  #toServer(run: () => void, path: string): void {
    if (this.#isSilent) return;
    const { loop, oracle } = this.#world;
    loop.after(this.#delayMs * 1000, this.#process, path, () => {
      // The oracle treats every other revocation as an expiry.
      if (path.endsWith("/LeaseRevoke")) this.#member.asking = (id) => oracle.askedRevokes.add(id);
      try {
        run();
      } finally {
        this.#member.asking = undefined;
      }
    });
  }
}
