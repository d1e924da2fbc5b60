// A client of the Lock or Election service, which repeats every call until it gets an answer.
import { encodeUtf8, type Id64, type RandomSource } from "../../src/base/index.ts";
import { errors } from "../../src/core/errors/index.ts";
import * as proto from "../../src/core/proto/index.ts";
import type { Answer, Program, Request } from "./calls.ts";
import { type Judge, leasesEach, sessionOf } from "./judge.ts";

/**
 * - "same lease": it keeps one lease for all its calls.
 * - "same id": it releases by a revoke, and grants the same id again.
 * - "new lease": it takes a new lease after every failure, as docs/reference/locks.md advises.
 */
export const habits = ["same lease", "same id", "new lease"] as const;

interface SessionPlan {
  readonly number: number;
  readonly name: "lock" | "election";
  readonly habit: (typeof habits)[number];
  readonly holdMsMax: number;
}

export class Session {
  readonly client: string;
  /** How often it has held. */
  turns = 0;
  readonly #plan: SessionPlan;
  readonly #random: RandomSource;
  readonly #judge: Judge;
  #lease: Id64;

  constructor(plan: SessionPlan, random: RandomSource, judge: Judge) {
    this.#plan = plan;
    this.#random = random;
    this.#judge = judge;
    this.#lease = BigInt(plan.number) * leasesEach;
    this.client = sessionOf(this.#lease);
  }

  *run(): Program {
    const { name, habit, holdMsMax } = this.#plan;
    yield* this.#grant();
    for (;;) {
      const askedAt = this.#judge.revision;
      const answer = yield this.#acquisition();
      if (typeof answer === "string") {
        if (habit === "new lease" || answer === errors.leaseNotFound().message)
          yield* this.#replaceLease();
        continue;
      }
      this.turns++;
      const leader = name === "lock" ? undefined : proto.decodeCampaignResponse(answer).leader!;
      const key = leader?.key ?? proto.decodeLockResponse(answer).key;
      const release = this.#judge.acquired({
        name,
        key,
        askedAt,
        isCareful: habit === "new lease",
      });
      if (leader !== undefined) {
        const bytes = proto.encodeProclaimRequest({ leader, value: this.#value() });
        yield* repeat(
          { path: "/v3electionpb.Election/Proclaim", bytes },
          errors.electionNotLeader(),
        );
      }
      yield this.#random.below(holdMsMax);
      release();
      yield* this.#release(
        leader === undefined
          ? { path: "/v3lockpb.Lock/Unlock", bytes: proto.encodeUnlockRequest({ key }) }
          : { path: "/v3electionpb.Election/Resign", bytes: proto.encodeResignRequest({ leader }) },
      );
      if (this.#random.below(2) === 0) yield this.#random.below(2 * holdMsMax);
    }
  }

  #acquisition(): Request {
    const fields = { name: encodeUtf8(this.#plan.name), lease: this.#lease };
    if (this.#plan.name === "lock")
      return { path: "/v3lockpb.Lock/Lock", bytes: proto.encodeLockRequest(fields) };
    const bytes = proto.encodeCampaignRequest({ ...fields, value: this.#value() });
    return { path: "/v3electionpb.Election/Campaign", bytes };
  }

  #value(): Uint8Array {
    return Uint8Array.of(this.#random.below(2));
  }

  *#release(request: Request): Program {
    const { habit } = this.#plan;
    if (habit === "same lease") return yield* repeat(request);
    if (habit === "same id" || typeof (yield request) === "string") yield* this.#replaceLease();
  }

  *#replaceLease(): Program {
    const bytes = proto.encodeLeaseRevokeRequest({ ID: this.#lease });
    yield* repeat({ path: "/etcdserverpb.Lease/LeaseRevoke", bytes }, errors.leaseNotFound());
    if (this.#plan.habit === "new lease") this.#lease++;
    yield* this.#grant();
  }

  #grant(): Program {
    const bytes = proto.encodeLeaseGrantRequest({ ID: this.#lease, TTL: 3600 });
    return repeat({ path: "/etcdserverpb.Lease/LeaseGrant", bytes }, errors.leaseExist());
  }
}

/** Repeats a call until it succeeds, or fails with an error that settles the matter. */
function* repeat(request: Request, final?: Error): Program {
  for (;;) {
    const answer: Answer = yield request;
    if (typeof answer !== "string" || answer === final?.message) return;
    if (final !== undefined && answer === errors.leaseNotFound().message) return;
  }
}
