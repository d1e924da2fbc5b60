import { type Duration, millisecondsOf } from "./duration.ts";
import type { Failures } from "./failures.ts";
import { withFreePorts } from "./free-ports.ts";
import { compactAll, disarmAlarms, removeEverything } from "./proposals.ts";
import { TestMember } from "./test-member.ts";
import { VirtualClock } from "./virtual-clock.ts";

export interface TestEtcdOptions {
  /** etcd's flags without their dashes: `{ "max-txn-ops": 10 }`. */
  readonly flags?: Readonly<Record<string, string | number | boolean>>;
  /** Listens at a unix socket of this path, and on no port. */
  readonly socket?: string;
  /** A fixed port; a free one by default. */
  readonly port?: number;
}

/** How long a member caches its free disk space. */
const diskLookMs = 250;

/** One etcd in this process. */
export class TestEtcd implements AsyncDisposable {
  readonly #member: TestMember;
  readonly #clock: VirtualClock;
  readonly #releasePorts: () => void;

  private constructor(member: TestMember, clock: VirtualClock, releasePorts: () => void) {
    this.#releasePorts = releasePorts;
    this.#member = member;
    this.#clock = clock;
  }

  static open({ flags = {}, socket, port }: TestEtcdOptions): Promise<TestEtcd> {
    return withFreePorts(socket === undefined ? 2 : 0, async ({ ports, release }) => {
      const [clientPort = 0, peerPort = 0] = ports;
      const clock = new VirtualClock();
      const clientUrl =
        socket === undefined ? `http://127.0.0.1:${port ?? clientPort}` : `unix://${socket}`;
      const peerUrl =
        socket === undefined ? `http://127.0.0.1:${peerPort}` : `unix://${socket}.peer`;
      const initialCluster = `default=${peerUrl}`;
      const place = { name: "default", clientUrl, peerUrl, initialCluster, clock, flags };
      const member = new TestMember(place);
      await member.start();
      return new TestEtcd(member, clock, release);
    });
  }

  /** The client URL, such as `http://127.0.0.1:40123`. */
  get endpoint(): string {
    return this.#member.place.clientUrl;
  }
  get endpoints(): string[] {
    return [this.endpoint];
  }

  /** Moves the server's time on: leases end whose time is over. */
  async advance(duration: Duration): Promise<void> {
    await this.#clock.advance(millisecondsOf(duration), () => this.#settle());
  }

  /** A lease that ended is revoked through the log, which takes some turns of the event loop. */
  #settle(): Promise<void> | undefined {
    return this.#member.isIdle ? undefined : turnOfEventLoop().then(() => this.#settle());
  }

  /** Forgets all history, so that older revisions are compacted. */
  compact(): Promise<void> {
    return compactAll(this.#member.server);
  }

  /** The next calls of these methods fail: `fail({ nextPut: "leader changed" })`. */
  fail(failures: Failures): void {
    this.#member.failures.plan(failures);
  }

  /** The disk is full: writes are refused with NOSPACE until `makeRoom`. */
  fill(): void {
    this.#setFull(true);
  }

  async makeRoom(): Promise<void> {
    this.#setFull(false);
    await disarmAlarms(this.#member.server);
  }

  #setFull(isFull: boolean): void {
    this.#member.setFull(isFull);
    this.#clock.skip(diskLookMs);
  }

  /** Closes all connections; the data stays. */
  stop(): Promise<void> {
    return this.#member.stop();
  }

  start(): Promise<void> {
    return this.#member.start();
  }

  async restart(): Promise<void> {
    await this.stop();
    await this.start();
  }

  /** Removes all keys, leases, users, roles, alarms and injected failures. The revision is not reset. */
  async reset(): Promise<void> {
    this.#member.failures.clear();
    if (this.#member.isFull) this.#setFull(false);
    await this.start();
    await removeEverything(this.#member.server);
  }

  close(): Promise<void> {
    return this.#member.stop("at once").finally(this.#releasePorts);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

const turnOfEventLoop = (): Promise<void> => new Promise((done) => setImmediate(done));

/** Starts an etcd that keeps everything in memory and is ready when this answers. */
export const startTestEtcd = (options: TestEtcdOptions = {}): Promise<TestEtcd> =>
  TestEtcd.open(options);
