// The members of the cluster.
import type { Member } from "../../core/proto/codecs/index.ts";
import { type CallOptions, callRules, checkOptions, is } from "../options.ts";
import type { Session } from "../session.ts";
import { methods } from "../wire/index.ts";
import type { AtMember } from "./maintenance.ts";

/** A member, as the cluster lists it. */
export interface ClusterMember {
  readonly id: bigint;
  /** Empty until the member has started for the first time. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

const memberOf = ({ ID, name, peerURLs, clientURLs, isLearner }: Member): ClusterMember => ({
  id: ID,
  name,
  peerUrls: peerURLs,
  clientUrls: clientURLs,
  isLearner,
});

/**
 * Lists and changes the members of the cluster. Each method throws an `EtcdError` if the request is
 * rejected or gets no response.
 */
export class Cluster {
  readonly #session: Session;

  constructor(session: Session) {
    this.#session = session;
  }

  /**
   * Lists the members. With `serializable`, a member responds from its local state, even without a
   * quorum.
   */
  async members(
    options: { readonly serializable?: boolean } & AtMember = {},
  ): Promise<ClusterMember[]> {
    checkOptions("members", options, { serializable: is.boolean, ...callRules });
    const request = { linearizable: options.serializable !== true };
    const { members } = await this.#session.send(methods.memberList, request, options);
    return members.map(memberOf);
  }

  /** Returns the cluster's ID. This works without a quorum. */
  async id(options?: AtMember): Promise<bigint> {
    const { header } = await this.#session.call(
      methods.memberList,
      { linearizable: false },
      options,
    );
    if (header !== undefined) return header.clusterId;
    // Go's proxy responds to MemberList itself, without a header.
    return (await this.#session.call(methods.status, {}, options)).header?.clusterId ?? 0n;
  }

  /**
   * Returns the Raft term, which rises with every election.
   * @internal
   */
  async term(options?: CallOptions): Promise<number> {
    const { header } = await this.#session.call(
      methods.memberList,
      { linearizable: false },
      options,
    );
    return header?.raftTerm ?? (await this.#session.call(methods.status, {}, options)).raftTerm;
  }

  /**
   * Replaces the client's endpoints with the client URLs of the voting members, and returns them.
   * While none of those is reachable, the client also falls back to the endpoints that it was
   * given. A client that uses TLS skips `http://` URLs.
   */
  async sync(options?: CallOptions): Promise<readonly string[]> {
    const voters = (await this.members(options)).filter((one) => one.name !== "" && !one.isLearner);
    const endpoints = voters.flatMap(({ clientUrls }) => clientUrls);
    if (endpoints.length > 0) this.#session.wire.learnEndpoints(endpoints);
    return this.#session.wire.endpoints;
  }

  /**
   * Adds a member. A learner receives the log, but has no vote until it is promoted.
   * @throws {EtcdError} If a peer URL is in use, or the cluster is not healthy enough.
   */
  async add(
    peerUrls: readonly string[],
    options: { readonly isLearner?: boolean } & CallOptions = {},
  ): Promise<ClusterMember> {
    checkOptions("add", options, { isLearner: is.boolean, ...callRules });
    const request = { peerURLs: [...peerUrls], isLearner: options.isLearner ?? false };
    const { member } = await this.#session.send(methods.memberAdd, request, options);
    return memberOf(member!);
  }

  /**
   * Removes a member.
   * @throws {EtcdError} If there is no such member, or the remaining members would have no quorum.
   */
  async remove(id: bigint, options?: CallOptions): Promise<void> {
    await this.#session.call(methods.memberRemove, { ID: id }, options);
  }

  /**
   * Replaces a member's peer URLs.
   * @throws {EtcdError} If there is no such member.
   */
  async update(id: bigint, peerUrls: readonly string[], options?: CallOptions): Promise<void> {
    await this.#session.call(methods.memberUpdate, { ID: id, peerURLs: [...peerUrls] }, options);
  }

  /**
   * Promotes a learner to a voting member.
   * @throws {EtcdError} If the member is not a learner, or has not caught up.
   */
  async promote(id: bigint, options?: CallOptions): Promise<void> {
    await this.#session.call(methods.memberPromote, { ID: id }, options);
  }
}
