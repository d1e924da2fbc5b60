// Keeps a process's status in the cluster. It runs next to the render loop, which never waits for it.
import { randomBytes } from "node:crypto";
import { errorText, escapeForTerminal, id64Hex } from "../../base/index.ts";
import type { Lease } from "../lease/lease.ts";
import {
  aliveKeysIn,
  aliveTtlSeconds,
  type DeliveryState,
  encodeStatus,
  type EnvironmentName,
  hashOfKey,
  type Identity,
  placeOf,
  reportsPrefix,
  type Status,
  statusesIn,
  statusesPrefixOf,
} from "../../settings/index.ts";
import type { CanaryFailures } from "./canary-failures.ts";
import { isLeaseNotFound, isPermissionDenied, op, type ReportClient } from "./client.ts";
import { removeOldStatuses } from "./old-statuses.ts";

const statusTtlSeconds = 3 * 24 * 60 * 60;
/** How often the stored status is verified, and a failed write is retried. */
const verifyMs = 5000;
/** How long a write in progress, and then the last status, may each delay the exit. */
const stopTimeoutMs = 2000;

interface ReporterHost {
  /** Returns undefined while there is nothing to report. */
  readonly state: () => DeliveryState | undefined;
  readonly failures?: CanaryFailures | undefined;
  /** Called when the stored status is not the last one that was written, as after a restore. */
  readonly onLost: () => void;
  /** Returns early when the signal aborts. */
  readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
  readonly log: (message: string) => void;
}

export interface ReportOptions {
  readonly etcd: ReportClient;
  readonly identity: Identity;
  readonly environment: EnvironmentName | undefined;
  /** If false, the status ends with its process. */
  readonly outlastsProcess: boolean;
  /** While this is true, the process may be a short job, which leaves no status and replaces no other process. */
  readonly mayBeJob?: (() => boolean) | undefined;
}

export interface Ending {
  /** Any other exit shows as silent. */
  readonly isOrderly: boolean;
  /** The program that this process has started has exited by itself. */
  readonly hasExited?: boolean;
}

interface Written {
  /** Absent once the write must be repeated. */
  state?: DeliveryState;
  readonly revision: number;
  readonly cluster: string;
  readonly lease: Lease;
  readonly isLasting: boolean;
}

export class Reporter {
  readonly #options: ReportOptions;
  readonly #host: ReporterHost;
  readonly #folder: string;
  readonly #statusKey: string;
  readonly #aliveKey: string;
  /** The prefix of the alive keys of this process, its siblings, and rarely some others. */
  readonly #siblingsPrefix: string;
  #aliveLease: Lease | undefined;
  #statusLease: Lease | undefined;
  /** The last write that succeeded. */
  #written: Written | undefined;
  /** Undefined until it has been read, and whenever the cluster may have been replaced. */
  #cluster: string | undefined;
  /** The state of the last write, whether or not it succeeded. */
  #lastState: DeliveryState | undefined;
  #hasRemovedOld = false;
  #wakeUp = new AbortController();
  #failure: string | undefined;

  constructor(options: ReportOptions, host: ReporterHost) {
    const { environment, identity } = options;
    this.#options = options;
    this.#host = host;
    this.#folder = environment
      ? statusesPrefixOf(environment)
      : `${reportsPrefix}${identity.name}/`;
    // Each process has its own keys, so that two with the same name cannot hide each other's failures.
    const place = hashOfKey(placeOf(identity)).slice(0, 4);
    const id = place + randomBytes(4).toString("hex");
    this.#siblingsPrefix = aliveKeysIn(this.#folder) + place;
    this.#statusKey = statusesIn(this.#folder) + id;
    this.#aliveKey = aliveKeysIn(this.#folder) + id;
    if (host.failures !== undefined) host.failures.onAdd = () => this.#wakeUp.abort();
  }

  get #isLasting(): boolean {
    return this.#options.outlastsProcess && this.#options.mayBeJob?.() !== true;
  }

  /** Call it when the state may have changed. */
  notify(): void {
    if (this.#unwrittenState() !== undefined) this.#wakeUp.abort();
  }

  /** Call it when a watch had to start again, as it must after a restore. */
  doubtCluster(): void {
    this.#cluster = undefined;
  }

  /** Writes a status before `run`, which tries again after a failure, and logs it. */
  async announce(state: DeliveryState): Promise<void> {
    const signal = AbortSignal.timeout(verifyMs);
    await this.#verify(signal)
      .then(() => this.#write(state, signal))
      .catch(() => {});
  }

  /** Runs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    // A write gets time to finish, because a cancelled grant can leave a lease whose ID nobody knows.
    const writes = new AbortController();
    const onStop = (): void => {
      this.#wakeUp.abort();
      AbortSignal.timeout(stopTimeoutMs).addEventListener("abort", () => writes.abort());
    };
    signal.addEventListener("abort", onStop, { once: true });
    while (!signal.aborted) {
      this.#wakeUp = new AbortController();
      try {
        if (this.#host.state() !== undefined) await this.#verify(signal);
        const state = this.#unwrittenState();
        // A failure is stored before the status that shows it.
        await this.#host.failures?.store(this.#options.etcd, this.#folder, writes.signal);
        if (state !== undefined) await this.#write(state, writes.signal);
        if (this.#written?.state !== undefined) this.#logFailure(undefined);
        await this.#removeOld(signal);
      } catch (error) {
        if (signal.aborted) return;
        this.#logFailure(this.#reasonOf(error));
      }
      await this.#host.pause(verifyMs, this.#wakeUp.signal);
    }
  }

  /** Writes the last status after `run` has returned. */
  async close({ isOrderly, hasExited }: Ending): Promise<void> {
    const signal = AbortSignal.timeout(stopTimeoutMs);
    const state = this.#host.state() ?? this.#lastState;
    try {
      await this.#host.failures?.store(this.#options.etcd, this.#folder, signal);
      if (state !== undefined && this.#isLasting) {
        const exit = hasExited === true && { exited: true };
        await this.#write(state, signal, { stopped: isOrderly, ...exit });
        await this.#removeOld(signal);
      }
      await this.#aliveLease?.revoke({ signal });
    } catch (error) {
      // A process that never managed to report has logged that already, unless this was its first attempt.
      if (this.#written !== undefined)
        this.#host.log(`cannot report the stop: ${this.#reasonOf(error)}`);
      else if (isPermissionDenied(error)) this.#logFailure(this.#reasonOf(error));
      if (this.#written === undefined) await this.#statusLease?.revoke({ signal }).catch(() => {});
    } finally {
      this.#aliveLease?.release();
      this.#statusLease?.release();
    }
  }

  #unwrittenState(): DeliveryState | undefined {
    const state = this.#host.state();
    if (this.#written?.isLasting !== this.#isLasting) return state;
    return JSON.stringify(state) === JSON.stringify(this.#written.state) ? undefined : state;
  }

  async #clusterId(signal: AbortSignal): Promise<string> {
    return (this.#cluster ??= id64Hex(await this.#options.etcd.cluster.id({ signal })));
  }

  /**
   * Checks that the stored keys are still those that were written. A lease may have expired, somebody may
   * have changed a key, or a restore may have reverted it. Before the first write it checks the permission.
   */
  async #verify(signal: AbortSignal): Promise<void> {
    const { results } = await this.#options.etcd
      .txn()
      .then(op.list(this.#statusKey, { keysOnly: true }), op.list({ prefix: this.#siblingsPrefix }))
      .commit({ signal });
    const written = this.#written;
    if (written?.state === undefined) return;
    const status = results[0]?.[0];
    const siblings = results[1] ?? [];
    const alive = siblings.find(({ key }) => key === this.#aliveKey);
    // Without a newer report, that sibling would count as this process's successor if it died.
    const hasNewSibling = siblings.some(({ createRevision }) => createRevision > written.revision);
    const isIntact =
      status?.modRevision === written.revision &&
      (await this.#clusterId(signal)) === written.cluster;
    if (alive?.lease !== written.lease.id) written.lease.release();
    if (isIntact && written.lease.isAlive && !hasNewSibling) return;
    delete written.state;
    if (isIntact) return;
    this.doubtCluster();
    this.#host.onLost();
  }

  async #write(
    state: DeliveryState,
    signal: AbortSignal,
    ending: Pick<Status, "stopped" | "exited"> = { stopped: false },
  ): Promise<void> {
    const { etcd, identity } = this.#options;
    const isLasting = this.#isLasting;
    this.#lastState = state;
    const cluster = await this.#clusterId(signal);
    const grant = async (held: Lease | undefined, ttlSeconds: number): Promise<Lease> =>
      held?.isAlive === true ? held : await etcd.lease({ ttlSeconds, signal });
    const lease = await grant(this.#aliveLease, aliveTtlSeconds);
    this.#aliveLease = lease;
    if (isLasting) this.#statusLease = await grant(this.#statusLease, statusTtlSeconds);
    const text = encodeStatus({ ...identity, ...state, cluster, ...ending });
    const puts = [op.put(this.#statusKey, text, { lease: this.#statusLease ?? lease })];
    if (this.#written?.state === undefined || this.#written.lease !== lease)
      puts.push(op.put(this.#aliveKey, "", { lease }));
    try {
      const { revision } = await etcd
        .txn()
        .then(...puts)
        .commit({ signal });
      this.#written = { state, revision, cluster, lease, isLasting };
    } catch (error) {
      if (!isLeaseNotFound(error)) throw error;
      for (const held of [lease, this.#statusLease])
        if (held && (await etcd.leases.get(held.id, { signal })) === undefined) held.release();
      if (lease.isAlive && this.#statusLease?.isAlive !== false) throw error;
      await this.#write(state, signal, ending);
    }
  }

  /** A failure only leaves the work to the next process. */
  async #removeOld(signal: AbortSignal): Promise<void> {
    if (this.#hasRemovedOld || this.#written === undefined || this.#options.mayBeJob?.()) return;
    this.#hasRemovedOld = true;
    const owner = { folder: this.#folder, lease: this.#written.lease.id };
    await removeOldStatuses(this.#options.etcd, owner, signal).catch(() => {});
  }

  #reasonOf(error: unknown): string {
    const text = escapeForTerminal(errorText(error));
    if (!isPermissionDenied(error)) return text;
    return `${text}: your roles must allow you to read and write ${this.#folder}`;
  }

  #logFailure(failure: string | undefined): void {
    if (failure === this.#failure) return;
    this.#failure = failure;
    this.#host.log(
      failure === undefined ? "the report is up to date again" : `cannot report: ${failure}`,
    );
  }
}
