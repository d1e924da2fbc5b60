// Batches the renewals that a follower forwards to the leader (docs/adr/0030-short-paths.md). etcd
// sends each in its own HTTP request, and so do we until the follower is busy. A renewal that needs
// more than a new deadline is left out of the batch's response, and is then forwarded individually.
import type { Id64 } from "../../../base/index.ts";
import { EtcdError } from "../../../core/errors/index.ts";
import {
  decodeLeaseCheckpointRequest,
  encodeLeaseCheckpointRequest,
  makeLeaseCheckpoint,
  makeLeaseCheckpointRequest,
} from "../../../core/proto/index.ts";
import type { LeaderForwarding } from "../cluster/leader-forwarding.ts";
import { ForwardedRenewals } from "./forwarded-renewals.ts";
import { askAboutLease } from "./lease-question.ts";
import type { LeaseRenewals, Renewed } from "./lease-renewals.ts";

export const renewalBatchPath = "/leases/batch";
/** Batching begins when this many single renewals are in flight. */
const busyRenewals = 4;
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

export class RenewalBatches {
  readonly #forwarding: LeaderForwarding;
  readonly #singles: ForwardedRenewals;
  readonly #waiting: { id: Id64; done: Renewed; isAbandoned: () => boolean }[] = [];
  #isAsking = false;
  /** The term whose leader does not support batches. */
  #unsupportedTerm = -1;

  constructor(forwarding: LeaderForwarding) {
    this.#forwarding = forwarding;
    this.#singles = new ForwardedRenewals(forwarding);
  }

  /** If `isAbandoned` returns true, the caller has left and `done` may never be called. */
  renew(id: Id64, done: Renewed, isAbandoned: () => boolean): void {
    const isBusy = this.#isAsking || this.#singles.asked >= busyRenewals;
    if (!isBusy || this.#forwarding.term === this.#unsupportedTerm) {
      return this.#singles.renew(id, done, isAbandoned);
    }
    this.#waiting.push({ id, done, isAbandoned });
    if (!this.#isAsking) this.#ask();
  }

  #ask(): void {
    const asked = this.#waiting.splice(0, batchLeasesMax);
    this.#isAsking = asked.length > 0;
    if (!this.#isAsking) return;
    const body = encodeBatch(new Set(asked.map(({ id }) => id)));
    const question = { path: renewalBatchPath, body, decode: decodeBatch, notFound: unsupported };
    askAboutLease(this.#forwarding, question, (answer) => {
      if (answer === unsupported) this.#unsupportedTerm = this.#forwarding.term;
      for (const { id, done, isAbandoned } of asked) {
        if (isAbandoned()) continue;
        const outcome = answer instanceof EtcdError ? answer : (answer.get(id) ?? 0);
        if (outcome === 0) this.#singles.renew(id, done, isAbandoned);
        else done(outcome);
      }
      this.#ask();
    });
  }
}
