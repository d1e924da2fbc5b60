// One member of a test: the real server, with an in-memory disk and a clock that can be advanced.
// It can be stopped and started again, and keeps its disk and its ports.
import type { PeerDialer } from "../io/http/index.ts";
import { type Disk, silentLog } from "../io/host/index.ts";
import { nodeRandom } from "../io/host/node/index.ts";
import { MemoryDisk } from "../io/memory-disk/index.ts";
import {
  embeddedConfig,
  loadStart,
  type RunningMember,
  type Supervisor,
} from "../server/embed/index.ts";
import { PlannedFailures } from "./failures.ts";
import type { VirtualClock } from "./virtual-clock.ts";

export interface MemberOptions {
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  readonly initialCluster: string;
  readonly clock: VirtualClock;
  /** More of etcd's flags, without dashes. */
  readonly flags: Readonly<Record<string, string | number | boolean>>;
  readonly dialer?: ((dialer: PeerDialer) => PeerDialer) | undefined;
}

/** All members use this path, each on a disk of its own. */
const dataDirectory = "/etcd";

export class TestMember {
  readonly options: MemberOptions;
  readonly failures = new PlannedFailures();
  readonly #disk = new TestDisk();
  #running: Supervisor | undefined;
  #failure: Error | undefined;

  constructor(options: MemberOptions) {
    this.options = options;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  get isLeader(): boolean {
    return this.#running?.member.loop.isLeader === true;
  }

  /** Resolves when the member serves clients. */
  async start(): Promise<void> {
    if (this.#running !== undefined) return;
    const { name, clientUrl, peerUrl, initialCluster, clock, flags, dialer } = this.options;
    const given = {
      "data-dir": dataDirectory,
      "listen-client-urls": clientUrl,
      "advertise-client-urls": clientUrl,
      "listen-peer-urls": peerUrl,
      "initial-advertise-peer-urls": peerUrl,
      "initial-cluster": initialCluster,
      name,
      ...flags,
    };
    const ignores = ["quorate-console", "discovery-srv"];
    const config = await embeddedConfig(given, { name: "a test server", ignores });
    const { startServer } = await loadStart();
    this.#running = await startServer(config, silentLog, {
      fail: (error) => void (this.#failure = error),
      removed: () => void this.stop(),
      host: { clock, disk: withPosixPaths(this.#disk), random: nodeRandom },
      tokenClock: { nowMs: () => clock.elapsedMs(), wallMs: () => clock.wallMs() },
      dialer,
      intercept: (call) => this.failures.take(call),
    });
  }

  async stop(how?: "at once"): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    await running?.stop(how);
    if (this.#failure === undefined) return;
    const failure = this.#failure;
    this.#failure = undefined;
    throw failure;
  }

  kill(): void {
    this.#running?.kill();
    this.#running = undefined;
  }

  get server(): RunningMember["member"] {
    if (this.#running === undefined) throw new Error("the server is stopped");
    return this.#running.member;
  }

  /** Subtracts this time from every lease. A negative time extends them, as after a stall. */
  ageLeases(ms: number): void {
    this.#running?.member.lessor.excludeStall(-ms);
  }

  /** True if no proposal of this member is pending. */
  get isIdle(): boolean {
    return this.#running === undefined || this.#running.member.loop.pendingProposals === 0;
  }

  get isFull(): boolean {
    return this.#disk.isFull;
  }

  /** Fills the disk, or frees it. */
  setFull(isFull: boolean): void {
    this.#disk.isFull = isFull;
  }
}

const posix = (path: string): string => path.replace(/^[a-z]:/i, "").replaceAll("\\", "/");

/** Lets a disk that knows only "/" take the paths that `node:path` makes on Windows. */
const withPosixPaths = (disk: Disk): Disk => ({
  open: (path, options) => disk.open(posix(path), options),
  rename: (from, to) => disk.rename(posix(from), posix(to)),
  unlink: (path) => disk.unlink(posix(path)),
  mkdir: (path, mode) => disk.mkdir(posix(path), mode),
  rmtree: (path) => disk.rmtree(posix(path)),
  readdir: (path) => disk.readdir(posix(path)),
  stat: (path) => disk.stat(posix(path)),
  syncDirectory: (path, done) => disk.syncDirectory(posix(path), done),
  syncDirectoryNow: (path) => disk.syncDirectoryNow(posix(path)),
  freeBytes: (path) => disk.freeBytes(posix(path)),
  tryLock: (path, mode) => disk.tryLock(posix(path), mode),
});

/** With so little free space, a member reports a full disk. */
const fullDiskFreeBytes = 1024;

class TestDisk extends MemoryDisk {
  /** While it is set, no file can grow. Space that a file already has can still be written. */
  isFull = false;

  constructor() {
    super({ defer: (fn) => setImmediate(fn) });
    this.fault = (operation, path, extent) => {
      if (!this.isFull || operation !== "write" || extent === undefined) return undefined;
      const growth = extent.position + extent.length - (this.stat(path)?.size ?? Infinity);
      return growth > fullDiskFreeBytes ? { code: "ENOSPC" } : undefined;
    };
  }

  override freeBytes(): number {
    return this.isFull ? fullDiskFreeBytes : 2 ** 40;
  }
}
