// A client like Go's, with all members as its endpoints. It sends its requests in turn to each member
// that it is connected to, and keeps a member that responds with errors. It repeats a read that has
// lost its connection, but never a write.
import { Code, type EtcdError, errors } from "../../src/core/errors/index.ts";
import { callMember, requestOf } from "../load/calls.ts";
import type { SimMember } from "../member/member.ts";
import type { PlannedAction } from "../plan.ts";
import type { World } from "../world.ts";

export interface Outcome {
  readonly kind: PlannedAction["kind"];
  /** The last member that it was sent to, or undefined if the client had no connection. */
  readonly member: SimMember | undefined;
  readonly beganMs: number;
  readonly error: EtcdError | undefined;
}

interface Call {
  readonly action: PlannedAction;
  readonly beganMs: number;
  member: SimMember | undefined;
  process: SimMember["process"];
}

const deadlineMs = 5000;
const latencyUs = 500;

export class RoundRobinClient {
  readonly #world: World;
  readonly #report: (outcome: Outcome) => void;
  readonly #open = new Set<Call>();
  #sent = 0;

  constructor(world: World, report: (outcome: Outcome) => void) {
    this.#world = world;
    this.#report = report;
  }

  call(action: PlannedAction): void {
    const call: Call = { action, beganMs: this.#nowMs, member: undefined, process: undefined };
    this.#open.add(call);
    this.#send(call);
  }

  /** Notices deadlines, and connections that have broken or opened. Call it every few milliseconds. */
  poll(): void {
    for (const call of this.#open) {
      if (this.#nowMs - call.beganMs > deadlineMs) this.#end(call, errors.timeout());
      else if (call.process === undefined) this.#send(call);
      else if (call.process.isDead) this.#failed(call, errors.stopped());
    }
  }

  get #nowMs(): number {
    return this.#world.loop.nowUs / 1000;
  }

  #send(call: Call): void {
    const connected = this.#world.members.filter(({ isReady }) => isReady);
    const member = connected[this.#sent++ % connected.length];
    if (member === undefined) return;
    const { process, server } = member;
    call.member = member;
    call.process = process;
    member.openCalls++;
    this.#world.loop.after(latencyUs, process, "call", () => {
      callMember(server!, requestOf(call.action, 1), undefined, ({ error }) => {
        if (process!.isDead) return;
        member.openCalls--;
        if (error === undefined) this.#end(call, undefined);
        else this.#failed(call, error);
      });
    });
  }

  #failed(call: Call, error: EtcdError): void {
    if (call.action.kind === "range" && error.code === Code.Unavailable) call.process = undefined;
    else this.#end(call, error);
  }

  #end(call: Call, error: EtcdError | undefined): void {
    const { action, member, beganMs } = call;
    if (this.#open.delete(call)) this.#report({ kind: action.kind, member, beganMs, error });
  }
}
