import { nodeClock } from "../io/host/node/index.ts";
import { type Duration, millisecondsOf } from "./duration.ts";
import type { Failures } from "./failures.ts";
import { withFreePorts } from "./free-ports.ts";
import { Links } from "./links.ts";
import { compactAll, removeEverything } from "./proposals.ts";
import { TestMember } from "./test-member.ts";
import { VirtualClock } from "./virtual-clock.ts";

export interface TestClusterOptions {
  /** etcd's flags without their dashes, for all members. */
  readonly flags?: Readonly<Record<string, string | number | boolean>>;
}

/** Time for members to hear each other over the loopback. */
const breathMs = 2;
const leaderPatienceMs = 30_000;

/** Several members in this process. They are named by their place: 0, 1, 2. */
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

  get endpoints(): string[] {
    return this.#members.map(({ place }) => place.clientUrl);
  }

  /** Undefined while nobody leads. A leader that was cut off may believe it leads for a while. */
  get leader(): number | undefined {
    const terms = this.#members.map((member) =>
      member.isRunning && member.isLeader ? member.server.member.term : -1,
    );
    const newest = Math.max(...terms);
    return newest < 0 ? undefined : terms.indexOf(newest);
  }

  /** Waits until a member other than `except` leads, and answers which. */
  async newLeader(except?: number): Promise<number> {
    const untilMs = performance.now() + leaderPatienceMs;
    for (;;) {
      const { leader } = this;
      if (leader !== undefined && leader !== except) return leader;
      if (performance.now() > untilMs) throw new Error("no member was elected");
      await breathe();
    }
  }

  /** Only members of one group reach each other: `partition([0], [1, 2])`. */
  partition(...groups: readonly (readonly number[])[]): void {
    this.#links.partition(groups);
  }

  /** All members reach each other again. */
  heal(): void {
    this.#links.heal();
  }

  async stop(member: number): Promise<void> {
    await this.#at(member).stop();
  }

  /** Resolves when the member serves clients, which takes a majority of running members. */
  async start(member: number): Promise<void> {
    await this.#at(member).start();
  }

  async restart(member: number): Promise<void> {
    await this.stop(member);
    await this.start(member);
  }

  /** The next calls of these methods fail, at each member: `fail({ nextPut: "leader changed" })`. */
  fail(failures: Failures): void {
    for (const member of this.#members) member.failures.plan(failures);
  }

  /** Forgets all history, so that older revisions are compacted. */
  async compact(): Promise<void> {
    await compactAll(this.#at(await this.newLeader()).server);
  }

  /** For the next test: all members run and reach each other, and nothing is left in the store. */
  async reset(): Promise<void> {
    this.heal();
    await Promise.all(this.#members.map((member) => member.start()));
    for (const member of this.#members) member.failures.clear();
    await removeEverything(this.#at(await this.newLeader()).server);
  }

  /** Moves the time of all members on. */
  async advance(duration: Duration): Promise<void> {
    await this.#clock.advance(millisecondsOf(duration), breathe);
    while (!this.#members.every((member) => member.isIdle)) await breathe();
  }

  async close(): Promise<void> {
    const stopped = this.#members.map((member) => member.stop("at once"));
    await Promise.all(stopped).finally(this.#releasePorts);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #at(place: number): TestMember {
    const member = this.#members[place];
    if (member === undefined) throw new RangeError(`there is no member ${place}`);
    return member;
  }
}

const breathe = (): Promise<void> => new Promise((done) => void nodeClock.after(breathMs, done));

/** Starts a cluster that keeps everything in memory; a leader is there when this answers. */
export const startTestCluster = (
  members = 3,
  options: TestClusterOptions = {},
): Promise<TestCluster> => TestCluster.open(members, options);

/** Members that started are closed when one did not. */
async function startAll(members: readonly TestMember[]): Promise<void> {
  const started = await Promise.allSettled(members.map((member) => member.start()));
  const failed = started.find((one) => one.status === "rejected");
  if (failed === undefined) return;
  await Promise.all(members.map((member) => member.stop("at once")));
  throw failed.reason;
}
