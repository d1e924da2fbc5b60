// One run of a continuous backup: the tasks that feed a journal while one connection lasts.
import { zeroId } from "../../base/index.ts";
import { sleep } from "../waiting.ts";
import { AuthTracker } from "./auth-tracker.ts";
import type { Context, Policy } from "./context.ts";
import type { Journal } from "./journal.ts";
import { instantOf } from "./lag-tracker.ts";
import { LeaseTracker } from "./lease-tracker.ts";
import type { Beginning } from "./beginning.ts";
import { ForkError, SnapshotKeeper } from "./snapshot-keeper.ts";
import { Pruner } from "./pruner.ts";
import type { SharedRetention } from "./shared-retention.ts";
import { reportFailure } from "./status.ts";

const pollMs = 1000;
const leaseLookupMs = 100;
const authPollMs = 100;
/** How often the writer checks that its base snapshot is still in the backup storage. */
const baseCheckMs = 5000;
const catchUpPollMs = 10;
const hashMs = 3_600_000;
const failedTaskPauseMs = 5000;

export class BackupSession {
  readonly #context: Context;
  readonly #policy: Policy;
  readonly #journal: Journal;
  readonly #leases: LeaseTracker;
  readonly #auth: AuthTracker;
  readonly #snapshots: SnapshotKeeper;
  readonly #end: AbortController;
  #compacted = 0;
  #hashAtMs: number;
  /** The oldest polled revision that is not stored yet, and when it was polled. */
  #awaited: { revision: number; timeMs: number } | undefined;

  /** `end` is aborted from outside to stop the session, and from inside when the connection fails. */
  constructor(
    context: Context,
    policy: Policy,
    { journal, beginning }: { journal: Journal; beginning: Beginning },
    end: AbortController,
  ) {
    this.#context = context;
    this.#policy = policy;
    this.#end = end;
    this.#journal = journal;
    this.#leases = new LeaseTracker(context.source, this.#journal);
    this.#snapshots = new SnapshotKeeper(
      context,
      policy,
      { journal, beginning },
      {
        storeChanges: () => this.#catchUp().then(() => journal.flush()),
        onSnapshot: () => this.#leases.requestFullListing(),
      },
    );
    this.#auth = new AuthTracker(context, journal);
    this.#hashAtMs = context.host.clock.nowMs() + hashMs;
  }

  /** Runs the session. Resolves once it has ended and everything that it received is stored. */
  async run(retention: SharedRetention): Promise<void> {
    const { intervalMs } = this.#policy;
    const leases = this.#leases;
    const pruner = new Pruner(this.#context, retention);
    const essential = [
      this.#follow(),
      this.#repeat(
        () => intervalMs,
        () => this.#flush(),
      ),
      this.#repeat(
        () => Math.min(intervalMs, pollMs),
        () => this.#probe(),
      ),
      this.#repeat(
        () => leaseLookupMs,
        () => leases.lookUp().then(() => this.#flushIfFull()),
      ),
    ].map((task) => task.catch((error: unknown) => this.#end.abort(error)));
    const others = [
      this.#repeatDespiteFailures(
        () => Math.min(intervalMs, pollMs),
        () => this.#journal.head.writeIfDue(intervalMs),
      ),
      // The more leases there are, the less often they are listed: 100,000 every 100 seconds.
      this.#repeatDespiteFailures(
        () => Math.max(pollMs, leases.count),
        () => leases.list(() => this.#catchUp()),
      ),
      this.#repeatDespiteFailures(
        () => Math.min(intervalMs, authPollMs),
        () => this.#pollAuth(),
      ),
      this.#repeatDespiteFailures(
        () => baseCheckMs,
        () => this.#snapshots.checkBase().then(() => this.#snapshots.losses.recountAndMarkIfDue()),
      ),
      this.#repeatDespiteFailures(
        () => baseCheckMs,
        () => this.#snapshots.lookForNeighbours(),
      ),
      this.#repeatDespiteFailures(
        () => pollMs,
        () => this.#snapshots.step(),
      ),
      this.#repeatDespiteFailures(
        () => Math.min(intervalMs, pollMs),
        () => pruner.pruneIfDue(this.#snapshots.prunable),
      ),
      this.#repeatDespiteFailures(
        () => Math.min(intervalMs, pollMs),
        () => this.#recordHashIfDue(),
      ),
    ];
    await Promise.all(essential);
    // The cluster may be gone for good, so store the last changes without waiting for other tasks.
    await this.#journal
      .flush()
      .then(() => this.#journal.head.write())
      .finally(() => Promise.all(others));
    this.#report();
  }

  /** Reads everything that the cluster has acknowledged so far. Called before a graceful stop. */
  async drain(): Promise<void> {
    await this.#catchUp();
    await this.#leases.list(() => this.#catchUp());
    await this.#leases.lookUp();
    await this.#auth.poll();
    await this.#catchUp();
    this.#journal.touch();
  }

  async #follow(): Promise<void> {
    const journal = this.#journal;
    for await (const changes of this.#context.source.changes(journal.revision + 1)) {
      journal.add(changes);
      for (const { lease } of changes) if (lease !== zeroId) this.#leases.use(lease);
      this.#auth.checkLocal();
      if (journal.isFull) await journal.flushWhilePaused();
    }
  }

  /**
   * Polls the users. It waits for an upload only after they have changed, so polling continues
   * while the backup storage is down, and a change still gets an accurate time.
   */
  async #pollAuth(): Promise<void> {
    const { version } = this.#journal.auth;
    await this.#auth.pollIfDue();
    if (this.#journal.auth.version !== version) await this.#flushIfFull();
  }

  async #flushIfFull(): Promise<void> {
    if (this.#journal.isFullOfMetadata) await this.#journal.flush();
  }

  async #flush(): Promise<void> {
    await this.#journal.flush();
    this.#report();
  }

  /**
   * Reads the cluster's revision, which detects a member that is cut off and a watch that has
   * fallen behind. Also records compactions.
   */
  async #probe(): Promise<void> {
    const { source, host } = this.#context;
    const journal = this.#journal;
    const asked = instantOf(host.clock);
    const position = await source.position();
    journal.addProbe({ revision: position.revision, asked });
    const hasMoved = position.revision > journal.position.revision;
    const raftIndex = hasMoved ? await source.raftIndex() : journal.position.raftIndex!;
    journal.position = { ...position, raftIndex };
    this.#awaited ??= { revision: journal.position.revision, timeMs: asked.wallMs };
    this.#report();
    const compacted = await source.compacted(this.#compacted);
    if (compacted === this.#compacted || compacted > journal.revision) return;
    this.#compacted = compacted;
    journal.addCompaction(compacted);
    // The next writer must prove that the cluster matches the backup. It cannot compare this run's
    // changes if they are all compacted or if there are none, so record a new hash for it.
    if (compacted === journal.revision || journal.revision === journal.run.revision)
      this.#hashAtMs = 0;
  }

  #report(): void {
    const { status, host } = this.#context;
    const { base, baseSeenAtMs } = this.#snapshots;
    if (base === undefined) return;
    status.revision = Math.max(base.revision, this.#journal.storedRevision);
    if (host.clock.nowMs() - baseSeenAtMs > 2 * baseCheckMs) return;
    if (this.#awaited === undefined || this.#awaited.revision > status.revision) return;
    status.safeUntilMs = this.#awaited.timeMs;
    this.#awaited = undefined;
  }

  /** Resolves when the journal has every change that was made before the call. */
  async #catchUp(): Promise<void> {
    const { revision } = await this.#context.source.position();
    while (this.#journal.revision < revision) {
      this.#end.signal.throwIfAborted();
      await sleep(this.#context.host.clock, catchUpPollMs);
    }
  }

  async #recordHashIfDue(): Promise<void> {
    const { source, host } = this.#context;
    if (host.clock.nowMs() < this.#hashAtMs) return;
    this.#hashAtMs = host.clock.nowMs() + hashMs;
    this.#journal.addHash(await source.hash(this.#journal.revision));
  }

  /** Starts `task` once per period, until the session ends. */
  async #repeat(periodMs: () => number, task: () => Promise<void>): Promise<void> {
    const { clock } = this.#context.host;
    const { signal } = this.#end;
    while (!signal.aborted) {
      const startMs = clock.nowMs();
      await task();
      await sleep(clock, Math.max(1, startMs + periodMs() - clock.nowMs()), signal);
    }
  }

  /** Like `#repeat`, but a failure is logged and does not end the session. */
  #repeatDespiteFailures(periodMs: () => number, task: () => Promise<void>): Promise<void> {
    const { signal } = this.#end;
    return this.#repeat(periodMs, () =>
      task().catch(async (error: unknown) => {
        if (signal.aborted) return;
        if (error instanceof ForkError) return this.#end.abort(error);
        reportFailure(this.#context, error);
        await sleep(this.#context.host.clock, failedTaskPauseMs, signal);
      }),
    );
  }
}
