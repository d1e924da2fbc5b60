// A service registry, in which each instance is listed as long as its process is running.
import { isLeaseNotFound } from "../error.ts";
import type { Bytes } from "../keys.ts";
import type { Lease } from "../lease/lease.ts";
import {
  type CallOptions,
  callOptionsOf,
  callRules,
  checkArgument,
  checkNoOptions,
  checkOptions,
  is,
  rule,
} from "../options.ts";
import type { Pair } from "../pair.ts";
import { Retries } from "../retries.ts";
import { type Session, unlimited } from "../session.ts";
import { View, type ViewOptions } from "../view.ts";
import { abortable, type CallError, onAbort } from "../wire/index.ts";
import { checkRegistryKey } from "./claim-key.ts";
import { InstanceKey, type RegistryDeps } from "./instance-key.ts";

/** Matches both etcd's error for an oversized request and gRPC's. */
const isTooLarge = (error: unknown): boolean =>
  error instanceof Error && /request is too large|message larger than max/.test(error.message);

/** The options of `register`. */
export interface RegisterOptions extends CallOptions {
  /**
   * The TTL of the instance's lease, which is how long it stays listed if its process dies.
   * Default: 10.
   */
  readonly ttlSeconds?: number | undefined;
}

/**
 * Accepts more than the type says, because JavaScript callers may pass a number such as a process
 * ID. It is converted when the key is built.
 */
const anId = rule("a string", (value) => value !== undefined && value !== null);
const ttlSecondsDefault = 10;

/** A registered instance. It registers again automatically if it loses its lease or its key. */
export class Registration implements AsyncDisposable {
  readonly key: string;
  readonly #session: Session;
  readonly #kv: RegistryDeps["kv"];
  readonly #ttlSeconds: number;
  readonly #closed = new AbortController();
  readonly #stored: InstanceKey;
  #lease: Lease | undefined;
  readonly #retries: Retries;
  /** Resolves when a lost lease is replaced, or the instance is closed. */
  #registeredAgain: Promise<void> = Promise.resolve();
  #hasWarned = false;

  private constructor(
    deps: RegistryDeps,
    [key, value]: readonly [string, Bytes],
    ttlSeconds: number,
  ) {
    const { session, kv } = deps;
    this.#session = session;
    this.#kv = kv;
    this.key = key;
    this.#stored = new InstanceKey(deps, key, value);
    this.#ttlSeconds = ttlSeconds;
    this.#retries = new Retries(session.wire, (error) => this.#warnOfRefusal(error));
  }

  static async open(
    deps: RegistryDeps,
    pair: readonly [string, Bytes],
    options: RegisterOptions,
  ): Promise<Registration> {
    const registration = new Registration(deps, pair, options.ttlSeconds ?? ttlSecondsDefault);
    const { session } = deps;
    const { signal, timeoutMs = session.timeoutMs } = options;
    const endsMs = session.host.nowMs() + timeoutMs;
    const leftMs = (): number => endsMs - session.host.nowMs();
    const attempt = (): Promise<void> =>
      registration.#register({ ...callOptionsOf(options), timeoutMs: Math.max(1, leftMs()) });
    const retries = registration.#retries;
    // `isHandled` stops the retries at the timeout. Then report the last real failure, which says
    // more than the error of the attempt that ran out of time.
    await retries
      .run(attempt, { signal, isHandled: () => leftMs() <= 0 })
      .catch((error: unknown) => {
        const isLate = leftMs() <= 0 && session.wire.isOutage(error);
        throw isLate ? (retries.error ?? error) : error;
      });
    return registration;
  }

  /**
   * While the instance is registering again, the reason why it may not be listed. Otherwise
   * undefined.
   */
  get error(): CallError | undefined {
    // With a live lease, `error` is the last failed attempt, and a success clears it. Without one,
    // the instance is not listed, so `reason` gives an error even if no attempt has failed yet.
    return this.#lease?.isAlive === true ? this.#retries.error : this.#retries.reason;
  }

  /**
   * Replaces the instance's value. The last update wins, even if an earlier one reaches the cluster
   * late. If the instance has lost its lease, this waits for the next one.
   * @throws {EtcdError} If the put fails. The new value is still used when the instance registers
   * again, unless it is too large, or the signal was already aborted.
   */
  async update(value: Bytes, options: CallOptions = {}): Promise<void> {
    checkOptions("update", options, callRules);
    const undoSetValue = this.#stored.setValue(value);
    const session = this.#session;
    const { idempotent = true, timeoutMs = session.timeoutMs, ...rest } = callOptionsOf(options);
    using limit = session.abortScope([rest.signal], timeoutMs);
    const { signal } = limit;
    const wasAborted = signal.aborted;
    for (;;) {
      // The lease can be lost and replaced during the write. The value then has to be written again
      // with the new one.
      const lease = this.#lease!;
      try {
        await this.#stored.write(lease, { ...rest, signal, timeoutMs, idempotent });
        if (lease === this.#lease && lease.isAlive) return;
      } catch (error) {
        // Later registrations reuse the value. Go back to the previous one if this value can never
        // be written, or if the call was canceled before it began.
        if (wasAborted || isTooLarge(error)) undoSetValue();
        if (!isLeaseNotFound(error) || this.#closed.signal.aborted) throw error;
        // The cluster no longer has the lease. Mark it as lost, which starts a new registration.
        lease.release();
      }
      if (this.#closed.signal.aborted) return;
      // Wait for the new lease, unless it is there already.
      if (lease === this.#lease) await abortable(this.#registeredAgain, signal);
    }
  }

  /**
   * Removes the instance. It does not fail if the cluster does not respond: the instance is then
   * removed when its lease expires.
   */
  async close(): Promise<void> {
    checkNoOptions("close", arguments[0], "it always times out after five seconds");
    this.#closed.abort();
    // A registration that is under way revokes its own lease.
    await Promise.all([this.#registeredAgain, this.#lease?.[Symbol.asyncDispose]()]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #register(options: CallOptions): Promise<void> {
    const lease = await this.#kv.lease({ ttlSeconds: this.#ttlSeconds, ...options });
    try {
      await this.#stored.write(lease, { ...options, idempotent: true });
      // The lease may have been lost, or the instance closed, while the write was in flight.
      lease.lost.throwIfAborted();
      this.#closed.signal.throwIfAborted();
    } catch (error) {
      await lease[Symbol.asyncDispose]();
      throw error;
    }
    this.#lease = lease;
    // The registration has worked once, so from now on even errors such as a denied permission are
    // retried.
    this.#retries.hasStarted = true;
    this.#hasWarned = false;
    const { signal } = this.#closed;
    // Two background tasks keep the instance listed. The first registers again when the lease is
    // lost.
    const registerAgain = (): Promise<void> => this.#register({ signal, ...unlimited });
    onAbort(lease.lost, () => (this.#registeredAgain = this.#keepTrying(signal, registerAgain)));
    // The second runs as long as the lease lives, and writes the key again if it is deleted.
    let attempts = 0;
    const onListed = (): void => void (this.#hasWarned = false);
    void this.#keepTrying(lease.lost, () =>
      this.#stored.keepListed(lease, { retries: this.#retries, isRetry: attempts++ > 0, onListed }),
    );
  }

  /** Runs `work` until it succeeds, the signal aborts or the client is closed. It never rejects. */
  #keepTrying(signal: AbortSignal, work: () => Promise<void>): Promise<void> {
    return signal.aborted ? Promise.resolve() : this.#retries.run(work, { signal }).catch(() => {});
  }

  /**
   * Warns once about a rejection, such as a missing permission or a full database. It is retried,
   * but will not succeed until an operator acts.
   */
  #warnOfRefusal(error: CallError): void {
    if (this.#hasWarned || !this.#retries.hasStarted) return;
    const { message } = error;
    if (this.#session.wire.isOutage(error) || isLeaseNotFound(error)) return;
    this.#hasWarned = true;
    process.emitWarning(`cannot keep ${JSON.stringify(this.key)} registered: ${message}`, {
      code: "QUORATE_REGISTRATION_FAILED",
    });
  }
}

/** The instances of one service. Their keys are `NAME/ID`. */
export class Registry {
  readonly name: string;
  readonly #deps: RegistryDeps;

  constructor(deps: RegistryDeps, name: string) {
    checkArgument("the name", name, is.string);
    this.#deps = deps;
    this.name = name;
  }

  /**
   * Registers an instance until it is closed. `value` tells others how to reach it, for example by
   * its address.
   * @throws {EtcdError} If granting the lease or writing the key fails.
   */
  async register(id: string, value: Bytes, options: RegisterOptions = {}): Promise<Registration> {
    checkArgument("the id", id, anId);
    checkOptions("register", options, { ttlSeconds: is.finite, ...callRules });
    return await Registration.open(this.#deps, [`${this.name}/${id}`, value], options);
  }

  /**
   * Returns a view of the registered instances, by id. It leaves out the keys of locks.
   * @throws {EtcdError} Like `view`.
   */
  instances(options: ViewOptions = {}): Promise<View> {
    const { session, scope } = this.#deps;
    const { name } = this;
    const prefix = `${name}/`;
    // A key with a value stays listed, because some libraries name an instance after its lease.
    const hides = ({ keyBytes, lease, bytes }: Pair): boolean => {
      const key = Buffer.concat([Buffer.from(prefix), keyBytes]);
      return checkRegistryKey({ scope, name }, { key, lease }) && bytes.length === 0;
    };
    const source = { session, scope: scope.within(prefix), target: { prefix: "" }, hides };
    return View.open(source, options);
  }
}
