// Runs a cluster of Quorate and etcd members on the loopback, and queries it with etcdctl.
import assert from "node:assert/strict";
import { etcdctl, type Finished } from "./command.ts";
import {
  executable,
  freePorts,
  type Kind,
  type ServerOptions,
  ServerProcess,
} from "./server-process.ts";
import { until } from "../support/until.ts";

export interface ClusterOptions {
  /** Flags for every member, or a function of the member's kind. */
  flags?: readonly string[] | ((kind: Kind) => readonly string[]);
  /** Further flags for each initial member that depend on its client URL. */
  flagsAt?: (clientUrl: string) => readonly string[];
  /** The parent of each member's data directory. Default: the system's temporary directory. */
  parents?: readonly (string | undefined)[];
  /** How each initial member's process is started. */
  process?: Pick<ServerOptions, "program" | "wrapper" | "onSpawn" | "environment">;
  /** Other executables than those of their kinds, for some initial members. */
  programs?: readonly (string | undefined)[];
  /** How long a start may take. */
  readyMilliseconds?: number;
  /** Maps a member's peer URL to the one that it advertises. */
  advertise?: (name: string, peerUrl: string) => Promise<string>;
}

/** The output of `etcdctl endpoint status` for one member. */
export interface MemberStatus {
  endpoint: string;
  memberId: bigint;
  leader: bigint;
  term: number;
  revision: number;
  appliedIndex: number;
  isLearner: boolean;
}

export interface KnownMember {
  id: bigint;
  name: string;
  peerUrls: string[];
  isLearner: boolean;
}

/** With this flag a process that stalls for some seconds causes no election. */
export const steadyLeader = "--election-timeout=5000";

/**
 * Transient errors: the strict reconfiguration check needs members to be connected for a while, and
 * proposals are lost with a leader.
 */
const mayBeTriedAgain =
  /unhealthy cluster|not enough started|too many learner|for learner|timed out|deadline|leader|dropped/;
const hex = (id: bigint): string => id.toString(16);

/** JSON as Go writes it: numbers beyond 2^53 become bigints. */
export const parseExact = (text: string): unknown =>
  JSON.parse(text, (_key, value: unknown, { source }: { source?: string } = {}) =>
    typeof value === "number" && !Number.isSafeInteger(value) ? BigInt(source ?? value) : value,
  );

export class TestCluster {
  readonly members: ServerProcess[];
  readonly #options: ClusterOptions;

  private constructor(members: ServerProcess[], options: ClusterOptions) {
    this.members = members;
    this.#options = options;
  }

  /** Starts a cluster with one member for each entry of `kinds`. */
  static async start(kinds: readonly Kind[], options: ClusterOptions = {}): Promise<TestCluster> {
    // Without Go this skips the test, before our members begin to wait for the others.
    for (const kind of kinds) executable(kind);
    const ports = await freePorts(2 * kinds.length);
    const addresses = await Promise.all(
      kinds.map(async (_kind, at) => {
        const [client, peer] = [ports[2 * at]!, ports[2 * at + 1]!];
        const name = `m${at}`;
        const url = `http://127.0.0.1:${peer}`;
        const advertisedPeerUrl = (await options.advertise?.(name, url)) ?? url;
        return { name, ports: [client, peer] as const, advertisedPeerUrl };
      }),
    );
    const initialCluster = addresses
      .map(({ name, advertisedPeerUrl }) => `${name}=${advertisedPeerUrl}`)
      .join(",");
    const starts = await Promise.allSettled(
      addresses.map((address, at) =>
        ServerProcess.start({
          kind: kinds[at]!,
          flags: flagsOf(options, kinds[at]!),
          flagsAt: options.flagsAt,
          ...(options.parents?.[at] !== undefined && { parent: options.parents[at] }),
          ...options.process,
          ...(options.programs?.[at] !== undefined && { program: options.programs[at] }),
          ...readyLimitOf(options),
          address: { ...address, initialCluster },
        }),
      ),
    );
    const members = starts.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
    const cluster = new TestCluster(members, options);
    const failed = starts.find((one) => one.status === "rejected");
    if (failed === undefined) return cluster;
    await cluster[Symbol.asyncDispose]();
    throw failed.reason;
  }

  get endpoints(): string {
    return this.members.map(({ endpoint }) => endpoint).join(",");
  }

  /** Runs etcdctl against all members and expects success. */
  async ctl(...args: string[]): Promise<string> {
    return succeeded(await etcdctl(this.endpoints, args), args);
  }

  /** As `ctl`, against one member. */
  async ask(member: ServerProcess, ...args: string[]): Promise<string> {
    return succeeded(await etcdctl(member.endpoint, args), args);
  }

  /** Adds a member of a kind and starts it on an empty directory. */
  async add(
    kind: Kind,
    { name, isLearner = false }: { name: string; isLearner?: boolean },
  ): Promise<ServerProcess> {
    const [client, peer] = (await freePorts(2)) as [number, number];
    const url = `http://127.0.0.1:${peer}`;
    const advertisedPeerUrl = (await this.#options.advertise?.(name, url)) ?? url;
    // Strict reconfiguration wants members that have been connected for a while.
    await until("a member may be added", async () => {
      const learner = isLearner ? ["--learner"] : [];
      const args = ["member", "add", name, `--peer-urls=${advertisedPeerUrl}`, ...learner];
      await this.leader();
      const done = await etcdctl(this.endpoints, args);
      // An attempt that timed out may still have succeeded.
      if (done.code === 0 || done.stderr.includes("Peer URLs already exists")) return true;
      assert.match(done.stderr, mayBeTriedAgain);
      return undefined;
    });
    // The new member exits if the member that it asks has not applied the change yet.
    for (const { endpoint } of this.members) await listsPeer(endpoint, advertisedPeerUrl);
    const initialCluster = this.members.map((one) => `${one.name}=${one.advertisedPeerUrl}`);
    initialCluster.push(`${name}=${advertisedPeerUrl}`);
    const parent = this.#options.parents?.[this.members.length];
    const member = await ServerProcess.start({
      kind,
      ...(parent !== undefined && { parent }),
      flags: [...flagsOf(this.#options, kind), "--initial-cluster-state=existing"],
      ...readyLimitOf(this.#options),
      address: {
        name,
        ports: [client, peer],
        advertisedPeerUrl,
        initialCluster: initialCluster.join(","),
      },
    });
    this.members.push(member);
    return member;
  }

  /** Promotes a learner as soon as it may be. */
  async promote(id: bigint, through = this.members[0]!): Promise<void> {
    await until("a learner is promoted", async () => {
      const done = await etcdctl(through.endpoint, ["member", "promote", hex(id)]);
      if (done.code === 0 || /can only promote a learner member$/m.test(done.stderr)) return true;
      assert.match(done.stderr, mayBeTriedAgain);
      return undefined;
    });
  }

  /** Removes a member. The caller must stop its process. */
  async remove(id: bigint): Promise<void> {
    // A member that removes itself may stop before it answers.
    const others = (await until("statuses", () => this.statuses()))
      .filter(({ memberId }) => memberId !== id)
      .map(({ endpoint }) => endpoint);
    await until("a member is removed", async () => {
      const done = await etcdctl(others.join(","), ["member", "remove", hex(id)]);
      if (done.code === 0 || done.stderr.includes("member not found")) return true;
      assert.match(done.stderr, mayBeTriedAgain);
      return undefined;
    });
  }

  async list(through = this.members[0]!): Promise<KnownMember[]> {
    const parsed = parseExact(await this.ask(through, "member", "list", "-w", "json")) as {
      members: { ID: bigint; name?: string; peerURLs: string[]; isLearner?: boolean }[];
    };
    return parsed.members.map(({ ID, name = "", peerURLs, isLearner = false }) => ({
      id: BigInt(ID),
      name,
      peerUrls: peerURLs,
      isLearner,
    }));
  }

  /** Returns the status of each member, or undefined if one does not answer. */
  async statuses(members = this.members): Promise<MemberStatus[] | undefined> {
    const endpoints = members.map(({ endpoint }) => endpoint).join(",");
    const done = await etcdctl(endpoints, ["endpoint", "status", "-w", "json"]);
    if (done.code !== 0) return undefined;
    const parsed = parseExact(done.stdout) as StatusLine[];
    return parsed.map(({ Endpoint, Status }) => ({
      endpoint: Endpoint,
      memberId: BigInt(Status.header.member_id),
      leader: BigInt(Status.leader ?? 0),
      term: Status.header.raft_term ?? 0,
      revision: Status.header.revision ?? 0,
      appliedIndex: Status.raftAppliedIndex ?? 0,
      isLearner: Status.isLearner ?? false,
    }));
  }

  async idOf(member: ServerProcess): Promise<bigint> {
    const statuses = await until("a status", () => this.statuses([member]));
    return statuses[0]!.memberId;
  }

  /** Waits until these members agree on a leader, and returns it. */
  leader(among = this.members): Promise<ServerProcess> {
    return until("all follow one leader", async () => {
      const statuses = await this.statuses(among);
      const lead = statuses?.[0]?.leader ?? 0n;
      if (lead === 0n || !statuses?.every(({ leader }) => leader === lead)) return undefined;
      const found = statuses.find(({ memberId }) => memberId === lead);
      return among.find(({ endpoint }) => endpoint === found?.endpoint);
    });
  }

  /** Transfers the leadership to `to`. */
  async moveLeader(to: ServerProcess): Promise<void> {
    const id = await this.idOf(to);
    await until(`${to.name} leads`, async () => {
      const now = await this.leader();
      if (now === to) return true;
      const done = await etcdctl(this.endpoints, ["move-leader", hex(id)]);
      assert.ok(
        done.code === 0 || /not leader|took too long|no leader/.test(done.stderr),
        done.stderr,
      );
      return undefined;
    });
  }

  /** Asserts that all members have the same HashKV at one revision. Returns that revision. */
  async sameHash(members = this.members): Promise<number> {
    const statuses = await until("statuses", () => this.statuses(members));
    const revision = Math.max(...statuses.map((one) => one.revision));
    const endpoints = members.map(({ endpoint }) => endpoint).join(",");
    const args = ["endpoint", "hashkv", `--rev=${revision}`, "-w", "json"];
    const lines = await until("all members have caught up", async () => {
      const done = await etcdctl(endpoints, args);
      if (done.code !== 0) return undefined;
      // A compaction makes no revision, so a member at this revision may still lack it.
      const found = parseExact(done.stdout) as HashLine[];
      const compacted = new Set(found.map(({ HashKV }) => HashKV.compact_revision));
      return compacted.size === 1 ? found : undefined;
    });
    const hashes = lines.map(({ HashKV }) => [HashKV.hash, HashKV.compact_revision ?? 0]);
    for (const one of hashes) assert.deepEqual(one, hashes[0], `HashKV at ${revision}`);
    return revision;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.members.map((member) => member.dispose()));
  }
}

/** Waits until a member lists this peer URL. A learner may refuse the request. */
async function listsPeer(endpoint: string, url: string): Promise<void> {
  await until(`${endpoint} lists ${url}`, async () => {
    const { stdout, stderr } = await etcdctl(endpoint, ["member", "list", "--consistency=s"]);
    return stdout.includes(url) || stderr.includes("not supported for learner") || undefined;
  });
}

const flagsOf = ({ flags = [] }: ClusterOptions, kind: Kind): readonly string[] =>
  typeof flags === "function" ? flags(kind) : flags;

const readyLimitOf = ({ readyMilliseconds }: ClusterOptions): { readyMilliseconds?: number } =>
  readyMilliseconds === undefined ? {} : { readyMilliseconds };

interface StatusLine {
  Endpoint: string;
  Status: {
    header: { member_id: bigint; raft_term?: number; revision?: number };
    leader?: bigint;
    raftAppliedIndex?: number;
    isLearner?: boolean;
  };
}

interface HashLine {
  HashKV: { hash: number; compact_revision?: number };
}

function succeeded(done: Finished, args: readonly string[]): string {
  assert.equal(done.code, 0, `etcdctl ${args.join(" ")}: ${done.stdout}${done.stderr}`);
  return done.stdout;
}
