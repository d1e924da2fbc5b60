// Tracks the connection state that members can observe. It does not affect message delivery. It models what
// the kernel reports: a reset or a dead peer process, and a later reconnect. Each reset is reported as a dead
// peer (RaftPort.reportDown), so members meet more false alarms here than with the real transport.
import type { Loop, Process } from "../loop.ts";

/** The redial interval of rafthttp. */
const dialUs = 100_000;
const noticeUs = 200;

export interface ConnectionScope {
  /** With byte streams, the real transport tracks connections instead. */
  readonly isByBytes: boolean;
  readonly loop: Loop;
  readonly hostCount: number;
  readonly isBlocked: (from: number, to: number) => boolean;
  /** Undefined while nothing runs there. */
  readonly processAt: (hostIndex: number) => Process | undefined;
  /** Notifies member `at` that its connection to `other` was reset. */
  readonly lost: (at: number, other: number) => void;
}

export class Connections {
  readonly #scope: ConnectionScope;
  readonly #broken = new Set<number>();
  /** The number of lost-connection notices delivered. */
  notices = 0;

  constructor(scope: ConnectionScope) {
    this.#scope = scope;
  }

  isUp(a: number, b: number): boolean {
    return !this.#broken.has(this.#pair(a, b));
  }

  /** Resets a connection and notifies both ends, unless a partition blocks the notice. */
  reset(a: number, b: number): void {
    if (a === b || this.#scope.isByBytes) return;
    this.#notice(a, b);
    this.#notice(b, a);
    const pair = this.#pair(a, b);
    if (this.#broken.has(pair)) return;
    this.#broken.add(pair);
    this.#dial(a, b);
  }

  /** The kernel closes the connections of a dead process. A power loss closes none. */
  processEnded(hostIndex: number): void {
    for (let other = 0; other < this.#scope.hostCount; other++) {
      if (this.#scope.processAt(other) !== undefined) this.reset(hostIndex, other);
    }
  }

  #pair(a: number, b: number): number {
    return Math.min(a, b) * this.#scope.hostCount + Math.max(a, b);
  }

  #notice(at: number, other: number): void {
    const { loop, isBlocked, processAt, lost } = this.#scope;
    const process = processAt(at);
    if (process === undefined || isBlocked(other, at)) return;
    loop.after(noticeUs, process, "connection lost", () => {
      this.notices++;
      lost(at, other);
    });
  }

  #dial(a: number, b: number): void {
    this.#scope.loop.after(dialUs, undefined, "dial", () => {
      if (this.#answers(a, b) && this.#answers(b, a)) this.#broken.delete(this.#pair(a, b));
      else this.#dial(a, b);
    });
  }

  #answers(from: number, to: number): boolean {
    const { loop, isBlocked, processAt } = this.#scope;
    const process = processAt(to);
    return process !== undefined && process.pausedUntilUs <= loop.nowUs && !isBlocked(from, to);
  }
}
