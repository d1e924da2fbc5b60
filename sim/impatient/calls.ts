// Runs clients, written as generators, against the members' real handlers. Every call has a deadline.
import { ownBytes, type RandomSource } from "../../src/base/index.ts";
import type { MethodPath } from "../../src/core/proto/index.ts";
import { type CancelReason, InProcessCall } from "../../src/io/grpc/index.ts";
import { servicesOf } from "../client/connection.ts";
import type { SimMember } from "../member/member.ts";
import type { World } from "../world.ts";
import type { Judge } from "./judge.ts";

/** The response, or the message of the error. */
export type Answer = Uint8Array | string;
export const gaveUp = "gave up";

export interface Request {
  readonly path: MethodPath;
  readonly bytes: Uint8Array;
}

/** It yields a request to call, or the milliseconds to sleep. */
export type Program<Result = void> = Generator<Request | number, Result, Answer>;

const reasons: readonly CancelReason[] = ["reset", "deadline", "connection"];
const oneWayUs = 300;

export class Calls {
  /** While false, clients wait for as long as a member does. */
  isImpatient = false;
  token: string | undefined;
  readonly #world: World;
  readonly #random: RandomSource;
  readonly #judge: Judge;

  constructor(world: World, random: RandomSource, judge: Judge) {
    this.#world = world;
    this.#random = random;
    this.#judge = judge;
  }

  run(client: string, program: Program): void {
    const { loop, members } = this.#world;
    const random = this.#random;
    let member = members[random.below(members.length)]!;
    const resume = (answer: Answer): void => {
      const { done, value } = program.next(answer);
      if (done === true) return;
      if (typeof value === "number") {
        loop.after(value * 1000, undefined, "sleep", () => resume(""));
        return;
      }
      // After a failure, half of the calls go to a member chosen anew.
      if (random.below(typeof answer === "string" && answer !== "" ? 2 : 4) === 0)
        member = members[random.below(members.length)]!;
      this.#call(client, member, value, resume);
    };
    resume("");
  }

  #call(client: string, member: SimMember, request: Request, done: (answer: Answer) => void): void {
    const { loop } = this.#world;
    const { server, process } = member;
    let isAnswered = false;
    const answer = (given: Answer): void => {
      if (isAnswered) return;
      isAnswered = true;
      done(given);
    };
    if (server === undefined || !member.isReady) {
      loop.after(50_000, undefined, "refused", () => answer("connection refused"));
      return;
    }
    const { path, bytes } = request;
    // Without a token, AuthDisable goes through the log and is refused there.
    const tokens = this.token === undefined || path.endsWith("/AuthDisable") ? [] : [this.token];
    const getAll = (name: string): string[] => (name === "token" ? tokens : []);
    let response: Uint8Array | undefined;
    const call = new InProcessCall({
      path,
      peer: { address: client, commonName: undefined },
      metadata: { getAll, get: (name) => getAll(name)[0], getBinary: () => undefined },
      onMessage: (message) => (response = ownBytes(message)) !== undefined,
      onEnd: ({ message }) => {
        loop.after(oneWayUs, undefined, "answer", () => answer(response ?? message));
      },
    });
    loop.after(oneWayUs, process, path, () => {
      this.#judge.arrived(client, server, call);
      const handler = servicesOf(server).methods.get(path)!;
      if (handler.kind === "unary") handler.handle(call, bytes);
    });
    const reason = reasons[this.#random.below(reasons.length)]!;
    loop.after(this.#deadlineUs(), undefined, "deadline", () => {
      if (isAnswered) return;
      loop.after(oneWayUs, process, "cancel", () => call.cancel(reason));
      answer(gaveUp);
    });
  }

  /** A short deadline ends a call between any two of its steps. A long one ends it during a fault. */
  #deadlineUs(): number {
    if (!this.isImpatient) return 10_000_000;
    const random = this.#random;
    return random.below(4) === 0 ? 1 + random.below(10_000) : 100_000 + random.below(2_400_000);
  }
}
