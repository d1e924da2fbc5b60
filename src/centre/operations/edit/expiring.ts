// Writes keys with a new lease, which nobody renews.
import type { ChangeReview } from "../../review/index.ts";
import { commit, RefusedWrite, writeOf } from "../../writes/index.ts";
import type { Centre } from "../centre.ts";
import { type Outcome, type Plan, planOf, type Refusal } from "../plan.ts";
import type { Choices } from "../reviewed-change.ts";
import { unwritableOf } from "../transaction.ts";

interface Expiring {
  readonly revision: number;
  readonly review: ChangeReview;
  readonly refusal: Refusal | undefined;
  readonly ttlSeconds: number;
}

const unrecordable: Refusal = {
  kind: "forbidden",
  reason: "a key that expires can neither be requested nor have a reason",
};

export async function planExpiring(
  centre: Centre,
  { revision, review, refusal, ttlSeconds }: Expiring,
  { isRequest = false, reason = "" }: Choices,
): Promise<Plan> {
  const { etcd, permissions } = await centre.knowledge();
  const { changes } = review;
  const isRecorded = isRequest || reason.trim() !== "";
  return planOf<Outcome>(centre, {
    revision,
    review,
    steps: [`Grant a new lease, so that the key expires after ${ttlSeconds} s`],
    refusal: refusal ?? (isRecorded ? unrecordable : unwritableOf(changes, permissions)),
    async write() {
      const lease = await etcd.lease({ ttlSeconds });
      lease.release();
      try {
        const writes = changes.map((change) => ({ ...writeOf(change), lease: lease.id }));
        return {
          kind: "written",
          revision: await commit(etcd, { writes, records: review.records }),
        };
      } catch (error) {
        // After any other error the key may have been written, so the lease is left to expire.
        if (error instanceof RefusedWrite) await etcd.leases.revoke(lease.id);
        throw error;
      }
    },
  });
}
