// One run of a continuous backup: the tasks that feed a journal while one connection lasts.
import { zeroId } from "../../base/index.ts";
import { type AuthImage, readAuth, storedAuthVersion } from "../archive/auth-image.ts";
import type { Snapshot } from "../archive/names.ts";
import { sleep } from "../waiting.ts";
import type { Context, Policy } from "./context.ts";
import { discard, download } from "./download.ts";
import type { Journal } from "./journal.ts";
import { LeaseTracker } from "./lease-tracker.ts";
import { SnapshotKeeper } from "./snapshot-keeper.ts";

const pollMs = 1000;
const leaseLookupMs = 100;
const catchUpPollMs = 10;
const hashMs = 3_600_000;
const failedTaskPauseMs = 5000;

export class Session {
  readonly #context: Context;
  readonly #policy: Policy;
  readonly #journal: Journal;
  readonly #leases: LeaseTracker;
  readonly #snapshots: SnapshotKeeper;
  readonly #end: AbortController;
  #compacted = 0;
  /** The oldest position that the store has not reached yet, and when it was asked for. */
  #awaited: { revision: number; timeMs: number } | undefined;

  /** `end` is aborted from outside to stop the session, and from inside when the connection fails. */
  constructor(
    context: Context,
    policy: Policy,
    { journal, base }: { journal: Journal; base: Snapshot | undefined },
    end: AbortController,
  ) {
    this.#context = context;
    this.#policy = policy;
    this.#end = end;
    this.#journal = journal;
    this.#leases = new LeaseTracker(context.source, this.#journal);
    this.#snapshots = new SnapshotKeeper(context, policy, this.#journal, base);
  }

  /** Resolves after the end, when everything that was received is stored. */
  async run(): Promise<void> {
    const { intervalMs } = this.#policy;
    const leases = this.#leases;
    const { signal } = this.#end;
    const vital = [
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
        () => leases.lookUp(),
      ),
    ].map((task) => task.catch((error: unknown) => this.#end.abort(error)));
    const others = [
      // A long list is asked for less often: 100,000 leases every 100 seconds.
      this.#persist(
        () => Math.max(pollMs, leases.count),
        () => leases.list(() => this.#catchUp()),
      ),
      this.#persist(
        () => Math.min(intervalMs, pollMs),
        () => this.#recordAuth(),
      ),
      this.#persist(
        () => pollMs,
        () => this.#snapshots.step(),
      ),
      sleep(this.#context.host.clock, hashMs, signal).then(() =>
        this.#persist(
          () => hashMs,
          () => this.#recordHash(),
        ),
      ),
    ];
    await Promise.all(vital);
    // The cluster may be gone for good, so the last changes do not wait for the other tasks.
    await this.#journal.flush().finally(() => Promise.all(others));
    this.#report();
  }

  /** Reads what the cluster has acknowledged so far, ahead of an orderly stop. */
  async drain(): Promise<void> {
    await this.#catchUp();
    await this.#leases.lookUp();
    await this.#recordAuth();
    this.#journal.note();
  }

  async #follow(): Promise<void> {
    const journal = this.#journal;
    for await (const changes of this.#context.source.changes(journal.revision + 1)) {
      journal.add(changes);
      for (const { lease } of changes) if (lease !== zeroId) this.#leases.use(lease);
      if (journal.isFull) await journal.flush();
    }
  }

  async #flush(): Promise<void> {
    await this.#journal.flush();
    this.#report();
  }

  /** Notices a member that is cut off, whose watch would only fall silent. Also records compactions. */
  async #probe(): Promise<void> {
    const { source, host } = this.#context;
    const journal = this.#journal;
    const timeMs = host.clock.wallMs();
    journal.position = await source.position();
    this.#awaited ??= { revision: journal.position.revision, timeMs };
    this.#report();
    const compacted = await source.compacted(this.#compacted);
    if (compacted === this.#compacted || compacted > journal.revision) return;
    this.#compacted = compacted;
    journal.note().compacted = compacted;
  }

  #report(): void {
    const { status } = this.#context;
    const { base } = this.#snapshots;
    if (base === undefined) return;
    status.revision = Math.max(base.revision, this.#journal.storedRevision);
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

  #recordingAuth = Promise.resolve();

  /** Calls take turns, because they share a scratch file. */
  #recordAuth(): Promise<void> {
    const journal = this.#journal;
    const record = async (): Promise<void> => {
      // The first snapshot is still to come, and will hold the users.
      if (journal.authVersion === 0 && this.#snapshots.base === undefined) return;
      const auth = await changedAuth(this.#context, journal.authVersion);
      if (auth === undefined) return;
      await this.#catchUp();
      journal.note().auth = auth;
      journal.authVersion = auth.version;
    };
    return (this.#recordingAuth = this.#recordingAuth.then(record, record));
  }

  async #recordHash(): Promise<void> {
    const hash = await this.#context.source.hash(this.#journal.revision);
    this.#journal.note().hash = hash;
  }

  /** Begins `task` once in every period, until the session ends. */
  async #repeat(periodMs: () => number, task: () => Promise<void>): Promise<void> {
    const { clock } = this.#context.host;
    const { signal } = this.#end;
    while (!signal.aborted) {
      const startMs = clock.nowMs();
      await task();
      await sleep(clock, Math.max(1, startMs + periodMs() - clock.nowMs()), signal);
    }
  }

  /** Like `repeat`, for a task whose failure must not stop the recording of changes. */
  #persist(periodMs: () => number, task: () => Promise<void>): Promise<void> {
    const { signal } = this.#end;
    return this.#repeat(periodMs, () =>
      task().catch(async (error: unknown) => {
        if (signal.aborted) return;
        reportFailure(this.#context, error);
        await sleep(this.#context.host.clock, failedTaskPauseMs, signal);
      }),
    );
  }
}

export function reportFailure(
  { status, log }: Pick<Context, "status" | "log">,
  error: unknown,
): void {
  status.failures++;
  log.warn("backup failed and will try again", { error });
}

/** Users and roles, unless they are still at the `known` version. */
async function changedAuth(context: Context, known: number): Promise<AuthImage | undefined> {
  const backend = context.localBackend?.();
  if (backend !== undefined)
    return storedAuthVersion(backend) === known ? undefined : readAuth(backend);
  if ((await context.source.authVersion()) === known) return undefined;
  // etcd's API gives password hashes only as part of a snapshot. This one is not uploaded.
  const path = `${context.scratch.folder}/auth.db`;
  const { auth } = await download(context, path);
  await discard(context.host.disk, path);
  return auth;
}
