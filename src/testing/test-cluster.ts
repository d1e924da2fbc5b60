import { nodeClock } from "../io/host/node/index.ts";
import { advance } from "./advance.ts";
import type { Duration } from "./duration.ts";
import type { Failures } from "./failures.ts";
import { withFreePorts } from "./free-ports.ts";
import { Links } from "./links.ts";
import { checkOptionNames } from "./options.ts";
import { compactAll, removeEverything } from "./proposals.ts";
import { TestMember } from "./test-member.ts";
import { VirtualClock } from "./virtual-clock.ts";

/** The options of `startTestCluster`. */
export interface TestClusterOptions {
  /** etcd's flags without their dashes, for all members. */
  readonly flags?: Readonly<Record<string, string | number | boolean>>;
}

/** The time that members get to exchange messages over loopback. */
const exchangeMs = 2;
const electionTimeoutMs = 30_000;

/** A cluster of several members in this process. Members are identified by their index, from 0. */
export class TestCluster implements AsyncDisposable {
  readonly #members: readonly TestMember[];
  readonly #clock: VirtualClock;
  readonly #links: Links;
  readonly #releasePorts: () => void;

  private constructor(
    members: readonly TestMember[],
    clock: VirtualClock,
    links: Links,
    releasePorts: () => void,
  ) {
    this.#releasePorts = releasePorts;
    this.#members = members;
    this.#clock = clock;
    this.#links = links;
  }

  /** @internal */
  static open(count: number, { flags = {} }: TestClusterOptions): Promise<TestCluster> {
    return withFreePorts(2 * count, async ({ ports, release }) => {
      const clock = new VirtualClock();
      const urls = ports.map((port) => `http://127.0.0.1:${port}`);
      const peerUrls = urls.slice(count);
      const links = new Links(peerUrls);
      const initialCluster = peerUrls.map((url, at) => `m${at}=${url}`).join();
      const members = peerUrls.map(
        (peerUrl, at) =>
          new TestMember({
            name: `m${at}`,
            clientUrl: urls[at]!,
            peerUrl,
            initialCluster,
            clock,
            flags,
            dialer: (dialer) => links.between(at, dialer),
          }),
      );
      const cluster = new TestCluster(members, clock, links, release);
      await startAll(members);
      await cluster.newLeader();
      return cluster;
    });
  }

  /** The members' client URLs, by index. */
  get endpoints(): string[] {
    return this.#members.map(({ options }) => options.clientUrl);
  }

  /**
   * The leader's index, or undefined if there is none. A partitioned leader may still be reported
   * for a while.
   */
  get leader(): number | undefined {
    const terms = this.#members.map((member) =>
      member.isRunning && member.isLeader ? member.server.loop.term : -1,
    );
    const newest = Math.max(...terms);
    return newest < 0 ? undefined : terms.indexOf(newest);
  }

  /**
   * Waits until a member other than `except` is the leader, and returns its index.
   * @throws {Error} If none is elected within 30 s.
   */
  async newLeader(except?: number): Promise<number> {
    const untilMs = nodeClock.nowMs() + electionTimeoutMs;
    for (;;) {
      const { leader } = this;
      if (leader !== undefined && leader !== except) return leader;
      if (nodeClock.nowMs() > untilMs) throw new Error("no leader was elected");
      await exchangeMessages();
    }
  }

  /**
   * Splits the cluster into groups, so that a member can reach only those in its own group. Clients
   * can still reach all members.
   * @throws {RangeError} If there is no such member.
   * @example cluster.partition([0], [1, 2]);
   */
  partition(...groups: readonly (readonly number[])[]): void {
    for (const member of groups.flat()) this.#at(member);
    this.#links.partition(groups);
  }

  /** Ends the partition. */
  heal(): void {
    this.#links.heal();
  }

  /**
   * Stops a member gracefully. It keeps its data and its ports.
   * @throws {RangeError} If there is no such member.
   */
  async stop(member: number): Promise<void> {
    await this.#at(member).stop();
  }

  /**
   * Stops a member as if it had crashed: it finishes no requests, writes nothing more, and does not
   * transfer the leadership.
   * @throws {RangeError} If there is no such member.
   */
  kill(member: number): void {
    this.#at(member).kill();
  }

  /**
   * Starts a member, and resolves when it serves clients. That requires a majority of the members
   * to be running.
   * @throws {RangeError} If there is no such member.
   */
  async start(member: number): Promise<void> {
    await this.#at(member).start();
  }

  /**
   * Stops a member and starts it again.
   * @throws {RangeError} If there is no such member.
   */
  async restart(member: number): Promise<void> {
    await this.stop(member);
    await this.start(member);
  }

  /**
   * Fails the next call of each named method, at each member.
   * @throws {RangeError} If etcd has no such method.
   */
  fail(failures: Failures): void {
    for (const member of this.#members) member.failures.plan(failures);
  }

  /** Discards all history, so that reads and watches of older revisions fail. */
  async compact(): Promise<void> {
    await compactAll(this.#at(await this.newLeader()).server);
  }

  /** Starts and reconnects all members, and removes all keys, leases, users, alarms and planned failures. */
  async reset(): Promise<void> {
    this.heal();
    await Promise.all(this.#members.map((member) => member.start()));
    for (const member of this.#members) member.failures.clear();
    await removeEverything(this.#at(await this.newLeader()).server);
  }

  /**
   * Advances the clock of all members, and resolves when the leases that expired have been revoked.
   * @throws {TypeError} If a unit is unknown.
   * @throws {RangeError} If the duration is empty or negative.
   */
  async advance(duration: Duration): Promise<void> {
    await advance({ clock: this.#clock, members: this.#members }, duration, exchangeMessages);
  }

  /**
   * Stops all members and frees their ports.
   * @throws {Error} If a member had failed unexpectedly.
   */
  async close(): Promise<void> {
    const stopped = this.#members.map((member) => member.stop("at once"));
    await Promise.all(stopped).finally(this.#releasePorts);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #at(index: number): TestMember {
    const member = this.#members[index];
    if (member === undefined) throw new RangeError(`there is no member ${index}`);
    return member;
  }
}

const exchangeMessages = (): Promise<void> =>
  new Promise((done) => void nodeClock.after(exchangeMs, done));

/**
 * Starts a cluster that keeps everything in memory, and resolves when it has a leader.
 * @throws {TypeError} If the number of members is wrong, or an option is unknown.
 * @example const cluster = await startTestCluster(3); const etcd = connect(cluster.endpoints);
 */
export async function startTestCluster(
  members = 3,
  options: TestClusterOptions = {},
): Promise<TestCluster> {
  if (!Number.isSafeInteger(members) || members < 1) {
    throw new TypeError(
      "startTestCluster takes the number of members first, as in startTestCluster(3)",
    );
  }
  checkOptionNames("startTestCluster", options, ["flags"]);
  return await TestCluster.open(members, options);
}

/** Starts all members. If one fails to start, the others are stopped again. */
async function startAll(members: readonly TestMember[]): Promise<void> {
  const started = await Promise.allSettled(members.map((member) => member.start()));
  const failed = started.find((one) => one.status === "rejected");
  if (failed === undefined) return;
  await Promise.all(members.map((member) => member.stop("at once")));
  throw failed.reason;
}
