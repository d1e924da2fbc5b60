// Batches the renewals that a follower forwards to the leader (docs/adr/0030-short-paths.md). etcd
// sends each in its own HTTP request, and so do we while they are rare. A renewal that needs
// more than a new deadline is left out of the batch's response, and is then forwarded individually.
import type { Id64 } from "../../../base/index.ts";
import { EtcdError } from "../../../core/errors/index.ts";
import {
  decodeLeaseCheckpointRequest,
  encodeLeaseCheckpointRequest,
  makeLeaseCheckpoint,
  makeLeaseCheckpointRequest,
} from "../../../core/proto/index.ts";
import type { Cancel, Clock } from "../../../io/host/index.ts";
import type { LeaderForwarding } from "../cluster/leader-forwarding.ts";
import { ForwardedRenewals } from "./forwarded-renewals.ts";
import { askAboutLease } from "./lease-question.ts";
import type { LeaseRenewals, Renewed } from "./lease-renewals.ts";

export const renewalBatchPath = "/leases/batch";
/** Renewals that may be delayed wait until this long after the previous request. */
const intervalMs = 100;
/** The most requests of each kind in flight. Further renewals wait, and share the next batch. */
const singlesMax = 2;
const batchesMax = 4;
const batchLeasesMax = 2048;

/**
 * Both the request and the response list leases with their TTLs, encoded as a
 * LeaseCheckpointRequest. A TTL of 0 means "not renewed".
 */
type Batch = ReadonlyMap<Id64, number>;

function encodeBatch(ids: Iterable<Id64>, ttls: readonly number[] = []): Uint8Array {
  const checkpoints = Array.from(ids, (ID, at) =>
    makeLeaseCheckpoint({ ID, remainingTTL: ttls[at] ?? 0 }),
  );
  return encodeLeaseCheckpointRequest(makeLeaseCheckpointRequest({ checkpoints }));
}

const decodeBatch = (bytes: Uint8Array): Batch =>
  new Map(decodeLeaseCheckpointRequest(bytes).checkpoints.map((one) => [one.ID, one.remainingTTL]));

/** Handles a batch on the leader. @throws MalformedError */
export function answerRenewalBatch(
  request: Uint8Array,
  renewals: Pick<LeaseRenewals, "renewBatch">,
  done: (answer: Uint8Array | EtcdError) => void,
): void {
  const ids = [...decodeBatch(request).keys()];
  renewals.renewBatch(ids, (ttls) =>
    done(ttls instanceof EtcdError ? ttls : encodeBatch(ids, ttls)),
  );
}

const unsupported: Batch = new Map();

interface Renewal {
  readonly id: Id64;
  readonly done: Renewed;
  readonly isAbandoned: () => boolean;
}

export class RenewalBatches {
  readonly #forwarding: LeaderForwarding;
  readonly #clock: Clock;
  readonly #singles: ForwardedRenewals;
  readonly #waiting: Renewal[] = [];
  /** The number of batches in flight. */
  #batches = 0;
  #sentMs = -Infinity;
  /** When the waiting renewals must be sent. It is -Infinity once that time has come. */
  #dueMs = Infinity;
  #cancelTimer: Cancel = () => {};
  /** The term whose leader does not support batches. */
  #unsupportedTerm = -1;

  constructor(forwarding: LeaderForwarding, clock: Clock) {
    this.#forwarding = forwarding;
    this.#clock = clock;
    this.#singles = new ForwardedRenewals(forwarding);
  }

  /**
   * The renewal waits at most `delayMsMax` for others to join it. If `isAbandoned` returns true, the
   * caller has left and `done` may never be called.
   */
  renew(id: Id64, done: Renewed, isAbandoned: () => boolean, delayMsMax: number): void {
    if (this.#forwarding.term === this.#unsupportedTerm) {
      return this.#singles.renew(id, done, isAbandoned);
    }
    this.#waiting.push({ id, done, isAbandoned });
    const nowMs = this.#clock.nowMs();
    const dueMs = Math.min(nowMs + delayMsMax, this.#sentMs + intervalMs);
    if (dueMs >= this.#dueMs) return;
    this.#cancelTimer();
    if (dueMs <= nowMs) return this.#onDue();
    this.#dueMs = dueMs;
    this.#cancelTimer = this.#clock.after(dueMs - nowMs, () => this.#onDue());
  }

  #onDue(): void {
    this.#dueMs = -Infinity;
    // Read all sockets first. Otherwise the first few renewals of a burst would each take a request,
    // and the rest would wait for those to finish.
    this.#clock.later(() => this.#sendDue());
  }

  #sendDue(): void {
    if (this.#dueMs !== -Infinity || this.#batches >= batchesMax) return;
    const renewals = this.#waiting.splice(0, batchLeasesMax);
    if (this.#waiting.length === 0) this.#dueMs = Infinity;
    else this.#onDue();
    this.#sentMs = this.#clock.nowMs();
    if (renewals.length > 1 || this.#singles.asked >= singlesMax) return this.#sendBatch(renewals);
    const { id, done, isAbandoned } = renewals[0]!;
    this.#singles.renew(id, done, isAbandoned);
  }

  #sendBatch(renewals: readonly Renewal[]): void {
    this.#batches++;
    const body = encodeBatch(new Set(renewals.map(({ id }) => id)));
    const question = { path: renewalBatchPath, body, decode: decodeBatch, notFound: unsupported };
    askAboutLease(this.#forwarding, question, (answer) => {
      if (answer === unsupported) this.#unsupportedTerm = this.#forwarding.term;
      for (const { id, done, isAbandoned } of renewals) {
        if (isAbandoned()) continue;
        const outcome = answer instanceof EtcdError ? answer : (answer.get(id) ?? 0);
        if (outcome === 0) this.#singles.renew(id, done, isAbandoned);
        else done(outcome);
      }
      this.#batches--;
      this.#sendDue();
    });
  }
}
