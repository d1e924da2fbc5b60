import { advance } from "./advance.ts";
import type { Duration } from "./duration.ts";
import type { Failures } from "./failures.ts";
import { withFreePorts } from "./free-ports.ts";
import { checkOptionNames } from "./options.ts";
import { compactAll, disarmAlarms, removeEverything } from "./proposals.ts";
import { TestMember } from "./test-member.ts";
import { VirtualClock } from "./virtual-clock.ts";

/** The options of `startTestEtcd`. */
export interface TestEtcdOptions {
  /** etcd's flags without their dashes: `{ "max-txn-ops": 10 }`. */
  readonly flags?: Readonly<Record<string, string | number | boolean>>;
  /** Listens on a Unix socket at this path, instead of on a port. */
  readonly socket?: string;
  /** The client port. Default: any free port. */
  readonly port?: number;
}

/** How long a member caches its free disk space. */
const freeSpaceCacheMs = 250;

/** A single etcd server in this process. */
export class TestEtcd implements AsyncDisposable {
  readonly #member: TestMember;
  readonly #clock: VirtualClock;
  readonly #releasePorts: () => void;

  private constructor(member: TestMember, clock: VirtualClock, releasePorts: () => void) {
    this.#releasePorts = releasePorts;
    this.#member = member;
    this.#clock = clock;
  }

  /** @internal */
  static open({ flags = {}, socket, port }: TestEtcdOptions): Promise<TestEtcd> {
    return withFreePorts(socket === undefined ? 2 : 0, async ({ ports, release }) => {
      const [clientPort = 0, peerPort = 0] = ports;
      const clock = new VirtualClock();
      const clientUrl =
        socket === undefined ? `http://127.0.0.1:${port ?? clientPort}` : `unix://${socket}`;
      const peerUrl =
        socket === undefined ? `http://127.0.0.1:${peerPort}` : `unix://${socket}.peer`;
      const initialCluster = `default=${peerUrl}`;
      const options = { name: "default", clientUrl, peerUrl, initialCluster, clock, flags };
      const member = new TestMember(options);
      await member.start();
      return new TestEtcd(member, clock, release);
    });
  }

  /** The client URL, such as `http://127.0.0.1:40123`. */
  get endpoint(): string {
    return this.#member.options.clientUrl;
  }
  /** The client URL in an array, to match `TestCluster.endpoints`. */
  get endpoints(): string[] {
    return [this.endpoint];
  }

  /**
   * Advances the server's clock, and resolves when the leases that expired have been revoked. The
   * clients' clocks are not affected.
   * @throws {TypeError} If a unit is unknown.
   * @throws {RangeError} If the duration is empty or negative.
   * @example await server.advance({ seconds: 61 });
   */
  async advance(duration: Duration): Promise<void> {
    await advance({ clock: this.#clock, members: [this.#member] }, duration, turnOfEventLoop);
  }

  /**
   * Discards all history, so that reads and watches of older revisions fail.
   * @throws {Error} If the server is stopped.
   */
  compact(): Promise<void> {
    return compactAll(this.#member.server);
  }

  /**
   * Fails the next call of each named method.
   * @throws {RangeError} If etcd has no such method.
   * @example server.fail({ nextPut: "leader changed" });
   */
  fail(failures: Failures): void {
    this.#member.failures.plan(failures);
  }

  /** Simulates a full disk. Writes are rejected with NOSPACE until `makeRoom` is called. */
  fill(): void {
    this.#setFull(true);
  }

  /**
   * Frees the disk, and clears the alarm.
   * @throws {Error} If the server is stopped.
   */
  async makeRoom(): Promise<void> {
    this.#setFull(false);
    await disarmAlarms(this.#member.server);
  }

  #setFull(isFull: boolean): void {
    this.#member.setFull(isFull);
    this.#clock.skip(freeSpaceCacheMs);
  }

  /** Stops the server and closes all connections. It keeps its data and its port. */
  stop(): Promise<void> {
    return this.#member.stop();
  }

  /** Starts a stopped server, and resolves when it serves clients. */
  start(): Promise<void> {
    return this.#member.start();
  }

  /** Stops the server and starts it again. */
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

  /**
   * Stops the server and frees its port. Until this is called, the server keeps the process alive.
   * @throws {Error} If the server had failed unexpectedly.
   */
  close(): Promise<void> {
    return this.#member.stop("at once").finally(this.#releasePorts);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

const turnOfEventLoop = (): Promise<void> => new Promise((done) => setImmediate(done));

/**
 * Starts an etcd that keeps everything in memory, and resolves when it serves clients.
 * @throws {TypeError} If an option is unknown.
 * @throws {Error} If a flag is wrong, or the port is in use.
 * @example
 * const server = await startTestEtcd();
 * const etcd = connect(server.endpoint);
 * t.after(() => Promise.all([etcd.close(), server.close()]));
 */
export async function startTestEtcd(options: TestEtcdOptions = {}): Promise<TestEtcd> {
  checkOptionNames("startTestEtcd", options, ["flags", "socket", "port"]);
  return await TestEtcd.open(options);
}
