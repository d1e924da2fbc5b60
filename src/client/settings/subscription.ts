// Starts and stops the work behind a program's settings: the watches, the reads, the report and the cache.
import { errorText } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import { Cluster } from "../admin/cluster.ts";
import { Leases } from "../admin/leases.ts";
import { Scope } from "../keys.ts";
import { Kv } from "../kv.ts";
import { Retries } from "../retries.ts";
import type { Session } from "../session.ts";
import { abortable, CallError, type Cancel, sleep } from "../wire/index.ts";
import { SettingsCache } from "./cache.ts";
import { CanaryMember } from "./canary-member.ts";
import type { ReportClient } from "./client.ts";
import { Follower } from "./follower.ts";
import type { Selection } from "./layout.ts";
import { SettingsLoader } from "./loader.ts";
import { identityOf, type SettingsOptions } from "./options.ts";
import { SettingsReader } from "./reader.ts";
import { pollMs } from "./schedule.ts";
import { SourceWatches } from "./source-watches.ts";

/** Changes that follow each other this closely cause only one read. */
const settleMs = 50;
/** A broken watch is replaced after a random time up to this, so that clients do not all read at once. */
const watchRetryMsMax = 1000;
const cacheAfterMsMax = 10_000;
/** How long the start and the close each wait for the cache to be written. */
const cacheWriteMsMax = 2000;

export interface SettingsSource {
  readonly session: Session;
  readonly scope: Scope;
  readonly selection: Selection;
}

/** Statuses are stored outside any namespace, where the console looks for them. */
function reportClientOf(session: Session): ReportClient {
  const scope = new Scope(new Uint8Array(0));
  const services = { leases: new Leases(session, scope), cluster: new Cluster(session) };
  return Object.assign(new Kv(session, scope), services);
}

export class Subscription<Value> {
  readonly loader: SettingsLoader<Value>;
  /** Aborts when the settings or the client are closed. */
  readonly ended: AbortSignal;
  /** A bug that has ended the work. */
  crash: CallError | undefined;
  readonly #session: Session;
  readonly #lifetime: ReturnType<Session["abortScope"]>;
  readonly #cache: SettingsCache | undefined;
  readonly #follower: Follower;
  readonly #listeners = new Set<() => void>();
  #closed: Promise<void> | undefined;

  /** @throws TypeError for wrong arguments. */
  constructor({ session, scope, selection }: SettingsSource, options: SettingsOptions<Value>) {
    const { schema, onInvalid, separator, record = true, cache: path, canary: group } = options;
    const { environment } = selection;
    const identity = identityOf(scope, selection, options);
    this.#session = session;
    this.#lifetime = session.abortScope([]);
    this.ended = this.#lifetime.signal;
    const pause = (): Promise<void> => session.sleep(pollMs, this.ended);
    const place = { namespace: scope.prefix, endpoints: session.wire.endpoints, selection };
    this.#cache = path
      ? new SettingsCache({ path, ...place, pause, signal: this.ended })
      : undefined;
    // The read is then refused too, and its failure reaches the program and the status.
    const onRefused = (): void => this.#follower.requestRender();
    const watches = new SourceWatches({ session, scope, onRefused });
    const etcd = reportClientOf(session);
    const warn = (text: string): void =>
      process.emitWarning(`${this.loader.name}: ${text}`, { code: "QUORATE_CANARY" });
    const canary =
      identity &&
      CanaryMember.of({ etcd, name: identity.name, environment, group, log() {}, warn });
    const reader = new SettingsReader(new Kv(session, scope), selection, canary);
    this.loader = new SettingsLoader({
      session,
      scope,
      selection,
      reader,
      separator,
      schema,
      onInvalid,
      watches,
      cache: this.#cache,
      signal: this.ended,
      onUpdate: () => this.#notify(),
    });
    this.#follower = new Follower(this.loader.reading, {
      etcd: watches,
      reader,
      settleMs,
      watchRetryMs: (watchRetryMsMax * (1 + session.host.random())) / 2,
      isInProgram: true,
      report: identity && { etcd, identity, environment, outlastsProcess: record },
      host: {
        nowMs: () => session.host.nowMs(),
        pause: (ms, signal) => session.sleep(ms, signal),
        log: (text) =>
          process.emitWarning(`${this.loader.name}: ${text}`, { code: "QUORATE_SETTINGS_REPORT" }),
      },
    });
  }

  /** Calls `listener` after each read. */
  listen(listener: () => void): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves when the loader has an object. Otherwise it rejects, and everything is closed. */
  async start({ signal, timeoutMs }: SettingsOptions<Value>): Promise<void> {
    const session = this.#session;
    const defaultMs = Math.min(session.timeoutMs, this.#cache ? cacheAfterMsMax : Infinity);
    using waiting = session.abortScope([signal, this.ended], timeoutMs ?? defaultMs);
    this.#follower.run(this.loader, this.ended).catch((cause: unknown) => {
      this.crash = new CallError(Code.Internal, errorText(cause), { cause });
      void this.close({ isOrderly: false });
    });
    try {
      await this.#firstRead(waiting.signal).catch((error: CallError) => this.#fallBack(error));
    } catch (error) {
      const closed = this.close({ isOrderly: false });
      // The program will probably exit, so wait for the report of a refusal. An outage has none.
      // The reporter limits this wait.
      const { failure } = this.loader;
      if (failure !== undefined && failure.outcome !== "unreachable") await closed;
      throw this.crash ?? error;
    }
    await this.#cacheWritten();
    this.loader.started();
  }

  close(ending: { readonly isOrderly: boolean }): Promise<void> {
    this.#lifetime.abort();
    this.#closed ??= Promise.all([this.#follower.close(ending), this.#cacheWritten()]).then(
      () => {},
    );
    return this.#closed;
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }

  /** Waits until the settings are current, or until waiting longer would not help. */
  async #firstRead(signal: AbortSignal): Promise<void> {
    const { loader } = this;
    const { wire } = this.#session;
    const cancels: Cancel[] = [];
    const outcome = new Promise<void>((resolve, reject) => {
      const check = (): void => {
        const { failure } = loader;
        // A rejected certificate is not an outage.
        if (wire.tlsError !== undefined) reject(new CallError(Code.Unavailable, wire.tlsError));
        else if (failure !== undefined && failure.outcome !== "unreachable") reject(failure.error);
        else if (loader.isCurrent) resolve();
      };
      cancels.push(this.listen(check), wire.onChange(check));
      // As for a view, a credentials function that throws at the first login is a mistake.
      wire.logIn().catch((error: unknown) => {
        if (wire.isOutage(error) || !new Retries(wire).shouldRetry(error)) reject(error);
      });
    });
    try {
      await abortable(outcome, signal);
    } finally {
      for (const cancel of cancels) cancel();
    }
  }

  /** Returns if there is an object to start with in spite of the error, and throws otherwise. */
  async #fallBack(error: CallError): Promise<void> {
    const { loader } = this;
    const isInvalid =
      error === loader.failure?.error &&
      ["invalid-settings", "no-definition"].includes(loader.failure.outcome);
    const isLate = error.code === Code.DeadlineExceeded;
    if (!isInvalid && !isLate) throw error;
    const isUnreachable = isLate && !loader.hasRead;
    const why = isUnreachable
      ? `the cluster does not respond (${loader.reason.message})`
      : error.message;
    if (loader.loaded === undefined && (isInvalid || isUnreachable)) await loader.useCache(why);
    if (loader.failure?.outcome === "read-refused") throw loader.failure.error;
    if (loader.loaded !== undefined) return;
    throw isUnreachable ? error.with({ cause: new Error(why) }) : error;
  }

  async #cacheWritten(): Promise<void> {
    if (this.#cache === undefined) return;
    const done = new AbortController();
    void this.#cache.flush().then(() => done.abort());
    await sleep(this.#session.host, cacheWriteMsMax, done.signal);
  }
}
