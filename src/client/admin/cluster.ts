// The members of the cluster.
import type { Member } from "../../core/proto/codecs/index.ts";
import type { CallOptions, Session } from "../session.ts";
import { methods } from "../wire/index.ts";
import type { AtMember } from "./maintenance.ts";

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

export class Cluster {
  readonly #session: Session;

  constructor(session: Session) {
    this.#session = session;
  }

  /** With `serializable` a member answers from its own state, also without a quorum. */
  async members({
    serializable = false,
    ...limits
  }: { readonly serializable?: boolean } & AtMember = {}): Promise<ClusterMember[]> {
    const request = { linearizable: !serializable };
    const { members } = await this.#session.call(methods.memberList, request, limits);
    return members.map(memberOf);
  }

  /** The cluster's id. It needs no quorum. */
  async id(options?: AtMember): Promise<bigint> {
    const { header } = await this.#session.call(
      methods.memberList,
      { linearizable: false },
      options,
    );
    return header?.clusterId ?? 0n;
  }

  /** Talks to the members that the cluster names from now on, instead of the given endpoints. */
  async sync(limits?: CallOptions): Promise<readonly string[]> {
    const voters = (await this.members(limits)).filter((one) => one.name !== "" && !one.isLearner);
    const endpoints = voters.flatMap(({ clientUrls }) => clientUrls);
    if (endpoints.length > 0) this.#session.wire.setEndpoints(endpoints);
    return this.#session.wire.endpoints;
  }

  /** A learner gets everything and has no vote until it is promoted. */
  async add(
    peerUrls: readonly string[],
    { isLearner = false, ...limits }: { readonly isLearner?: boolean } & CallOptions = {},
  ): Promise<ClusterMember> {
    const request = { peerURLs: [...peerUrls], isLearner };
    const { member } = await this.#session.call(methods.memberAdd, request, limits);
    return memberOf(member!);
  }

  async remove(id: bigint, limits?: CallOptions): Promise<void> {
    await this.#session.call(methods.memberRemove, { ID: id }, limits);
  }

  async update(id: bigint, peerUrls: readonly string[], limits?: CallOptions): Promise<void> {
    await this.#session.call(methods.memberUpdate, { ID: id, peerURLs: [...peerUrls] }, limits);
  }

  async promote(id: bigint, limits?: CallOptions): Promise<void> {
    await this.#session.call(methods.memberPromote, { ID: id }, limits);
  }
}
