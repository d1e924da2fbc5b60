// Forwards a learner's promotion to the leader (cluster_util.go, promoteMemberHTTP).
import { decodeUtf8, type Id64 } from "../../../base/index.ts";
import { Code, EtcdError, errors } from "../../../core/errors/index.ts";
import { type Cluster, type Member, parseMembers } from "../../../core/membership/index.ts";
import type { Owner } from "../turn/owner.ts";
import type { LeaderForwarding } from "./leader-forwarding.ts";

interface Local {
  readonly auth: { readonly isEnabled: boolean };
  readonly cluster: Cluster;
  readonly loop: { readonly lead: Id64 };
}

export class PromotionForwarding {
  readonly #forwarding: LeaderForwarding;
  readonly #local: Local;

  constructor(forwarding: LeaderForwarding, local: Local) {
    this.#forwarding = forwarding;
    this.#local = local;
  }

  promote(
    owner: Owner,
    id: Id64,
    { token }: { token: string | undefined },
    done: (outcome: readonly Member[] | EtcdError) => void,
  ): void {
    const headers = token === undefined ? {} : { Authorization: token };
    const question = { method: "POST", path: `/members/promote/${id}`, headers } as const;
    this.#forwarding.ask<readonly Member[] | EtcdError>(
      question,
      ({ status, body }) => {
        const text = decodeUtf8(body) ?? "";
        if (status === 200) return parseMembers(text);
        if (status === 404) return errors.memberNotFound();
        // The leader never sees the client's certificate, so a retry cannot succeed. etcd retries
        // until its timeout.
        if (status === 500 && token === undefined && this.#local.auth.isEnabled)
          return this.#needsToken();
        if (status !== 412) return undefined;
        if (text.includes(errors.learnerNotReady().message)) return errors.learnerNotReady();
        return text.includes("can only promote a learner") ? errors.memberNotLearner() : undefined;
      },
      done,
      () => owner !== "upkeep" && owner.ended,
    );
  }

  #needsToken(): EtcdError {
    const { cluster, loop } = this.#local;
    const leader = cluster.member(loop.lead);
    const named = leader === undefined ? "" : `, ${leader.name} at ${leader.clientUrls.join(",")}`;
    return new EtcdError(
      Code.FailedPrecondition,
      "quorate: a follower cannot forward a request that is authenticated by a certificate: " +
        `log in with a password, or send this promotion to the leader${named}`,
    );
  }
}
