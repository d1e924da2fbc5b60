// Sends the database to a member that is too far behind to catch up from the log (etcdserver's
// snapshot_merge.go and sendMergedSnap). Raft's message is rewritten to carry the index of the copy
// that is sent with it.
import { formatDuration, id64Hex } from "../../../base/index.ts";
import { type Message, snapshotIndex } from "../../../core/raft/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";
import type { OutgoingSnapshot, SnapshotSource } from "../../../io/rafthttp/index.ts";
import type { BackendCopy, DurableBackend } from "../backend-host.ts";
import type { CommittedState } from "./committed-state.ts";
import type { RaftLoop } from "../turn/raft-loop.ts";
import { MemberSnapshotPace } from "./snapshot-pace.ts";

export interface SnapshotSendingDeps {
  readonly loop: () => RaftLoop;
  readonly clock: Clock;
  readonly log: Log;
  readonly durable: () => DurableBackend;
  /** The state at the newest commit. */
  readonly committed: () => CommittedState | undefined;
  /** See `AuthorRecord.snapshotStamp`. */
  readonly authorsStamp?: () => Uint8Array | undefined;
  readonly send: (snapshot: OutgoingSnapshot) => void;
}

// The most snapshots that may wait for a copy. As in etcd, further ones fail, and Raft asks again.
const waitingMax = 16;
// How long the log is kept after a snapshot was sent, so that its receiver can catch up.
const releaseDelayMs = 30_000;
// The receiver must index the whole database before it can catch up. `releaseDelayMs` therefore
// starts only when it has done so, or when it should have at this many bytes per check.
const installCheckMs = 1000;
const installedBytesPerCheck = 20_000_000;

export class SnapshotSending {
  readonly #deps: SnapshotSendingDeps;
  /** The number of snapshots that are waiting for their copy of the database. */
  #making = 0;
  /** The index of each snapshot that is being sent, or was sent recently. */
  readonly #sent: number[] = [];

  constructor(deps: SnapshotSendingDeps) {
    this.#deps = deps;
  }

  /**
   * The log after this index must be kept for the receivers. It is Infinity if there are none, and
   * 0 while a snapshot's index is not known yet.
   */
  get oldestIndex(): number {
    return this.#making > 0 ? 0 : Math.min(...this.#sent);
  }

  /** Sends the snapshot that raft asked for, and reports the result to raft. */
  send(message: Message): void {
    const durable = this.#deps.durable();
    if (this.#making >= waitingMax) return this.#failed(message);
    this.#making++;
    durable.snapshot((copy) => {
      this.#making--;
      if (copy instanceof Error) return this.#failed(message);
      const isCurrent = durable === this.#deps.durable() && !this.#deps.loop().isStopped;
      const committed = isCurrent ? this.#deps.committed() : undefined;
      if (committed !== undefined) return this.#merge(message, copy, committed);
      copy.close();
      this.#failed(message);
    });
  }

  #failed({ to }: Message): void {
    this.#deps.loop().request((raft) => raft.reportSnapshot(to, "failed"));
  }

  /**
   * Calls `done` once the receiver has acknowledged the snapshot's index, or after `checksLeft`
   * polls.
   */
  #whenInstalled(message: Message, checksLeft: number, done: () => void): void {
    if (checksLeft === 0) return done();
    const { loop, clock } = this.#deps;
    loop().request((raft) => {
      const match = raft.status().progress.get(message.to)?.match ?? Infinity;
      if (match >= snapshotIndex(message.snapshot!)) return done();
      clock.after(installCheckMs, () => this.#whenInstalled(message, checksLeft - 1, done));
    });
  }

  /** Sends `copy` with Raft's message, which is rewritten to describe the state of that copy. */
  #merge(message: Message, copy: BackendCopy, committed: CommittedState): void {
    const { clock, log, send } = this.#deps;
    const { index, term, confState } = committed;
    message.snapshot = { data: committed.data(), metadata: { index, term, confState } };
    const stamp = this.#deps.authorsStamp?.();
    if (stamp !== undefined) copy.stampAuthors(stamp);
    const fields = {
      from: id64Hex(message.from),
      to: id64Hex(message.to),
      bytes: copy.size,
    };
    const startMs = clock.nowMs();
    this.#sent.push(index);
    const pace = new MemberSnapshotPace(this.#deps.loop);
    const source = sourceOf(copy, pace, (error) => {
      const release = (): void => {
        this.#sent.splice(this.#sent.indexOf(index), 1);
      };
      if (error !== undefined) {
        release();
        log.warn("failed to send database snapshot to writer", { ...fields, error });
        return;
      }
      const checks = Math.floor(copy.size / installedBytesPerCheck);
      this.#whenInstalled(message, checks, () => clock.after(releaseDelayMs, release));
      log.info("sent database snapshot to writer", { bytes: copy.size });
      const took = formatDuration(clock.nowMs() - startMs);
      log.info("sent merged snapshot", { ...fields, took });
    });
    log.info("sending merged snapshot", fields);
    send({ message, source });
  }
}

/** Adapts a copy for the transport, which reads it once from start to end. */
function sourceOf(
  copy: BackendCopy,
  pace: MemberSnapshotPace,
  closed: (error: Error | undefined) => void,
): SnapshotSource {
  return {
    size: copy.size,
    readInto: (target, start, length) => copy.read(target.subarray(start, start + length)),
    prefetch: (done) => copy.prefetch(done),
    pauseMs: () => pace.pauseMs(),
    close: (error) => {
      copy.close();
      closed(error);
    },
  };
}
