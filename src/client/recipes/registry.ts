// Services by name, each instance listed as long as its process lives.
import { equalBytes, errorText } from "../../base/index.ts";
import { isLeaseNotFound } from "../error.ts";
import { type Bytes, type Scope, toBytes } from "../keys.ts";
import type { Kv } from "../kv.ts";
import type { Lease } from "../lease/lease.ts";
import {
  type CallOptions,
  callOptionsOf,
  callRules,
  checkArgument,
  checkNoOptions,
  checkOptions,
  is,
} from "../options.ts";
import { pairOf } from "../pair.ts";
import { type Session, unlimited } from "../session.ts";
import { View, type ViewOptions } from "../view.ts";
import { waitForChange } from "../watch/wait-for-change.ts";
import { exponentialBackoffMs, isClosed, methods } from "../wire/index.ts";

export interface RegistryDeps {
  readonly kv: Pick<Kv, "lease" | "put">;
  readonly session: Session;
  readonly scope: Scope;
}

/** The options of `register`. */
export interface RegisterOptions extends CallOptions {
  /** How long the instance stays listed after its process has died. Default: 10. */
  readonly ttlSeconds?: number | undefined;
}

const ttlSecondsDefault = 10;
/** The pause after the key was put again, so that two processes with one id do not fight. */
const retryMs = 1000;
const refusalBackoff = { minMs: 1000, maxMs: 10_000 };

/** One instance. It is listed again by itself when it has lost its lease or its key. */
export class Registration implements AsyncDisposable {
  readonly key: string;
  readonly #session: Session;
  readonly #scope: Scope;
  readonly #kv: RegistryDeps["kv"];
  readonly #ttlSeconds: number;
  readonly #closed = new AbortController();
  #value: Bytes;
  #lease: Lease | undefined;

  private constructor(
    { session, scope, kv }: RegistryDeps,
    [key, value]: readonly [string, Bytes],
    ttlSeconds: number,
  ) {
    this.#session = session;
    this.#scope = scope;
    this.#kv = kv;
    this.key = key;
    this.#value = value;
    this.#ttlSeconds = ttlSeconds;
  }

  static async open(
    deps: RegistryDeps,
    pair: readonly [string, Bytes],
    options: RegisterOptions,
  ): Promise<Registration> {
    const registration = new Registration(deps, pair, options.ttlSeconds ?? ttlSecondsDefault);
    await registration.#register(callOptionsOf(options));
    return registration;
  }

  /**
   * Replaces the instance's value.
   * @throws {EtcdError} If the put fails. The value still applies when the instance registers again.
   */
  async update(value: Bytes, options: CallOptions = {}): Promise<void> {
    checkOptions("update", options, callRules);
    this.#value = value;
    const { idempotent = true, ...rest } = callOptionsOf(options);
    await this.#kv.put(this.key, value, { ...rest, idempotent, lease: this.#lease });
  }

  /** Removes the instance. It never throws: without an answer, the instance goes with its lease. */
  async close(): Promise<void> {
    checkNoOptions("close", arguments[0], "it waits five seconds at most");
    this.#closed.abort();
    await this.#lease?.[Symbol.asyncDispose]();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #register(options: CallOptions): Promise<void> {
    const lease = await this.#kv.lease({ ttlSeconds: this.#ttlSeconds, ...options });
    try {
      await this.#kv.put(this.key, this.#value, { ...options, lease, idempotent: true });
      // The lease may have been lost while the answer was on its way.
      lease.lost.throwIfAborted();
    } catch (error) {
      await lease[Symbol.asyncDispose]();
      throw error;
    }
    this.#lease = lease;
    const { signal } = this.#closed;
    const registerAgain = (): Promise<void> => this.#register({ signal, ...unlimited });
    lease.lost.addEventListener("abort", () => this.#keepTrying(signal, registerAgain), {
      once: true,
    });
    let attempts = 0;
    this.#keepTrying(lease.lost, () => this.#keepListed(lease, attempts++ > 0));
  }

  /** Puts the key again if it was deleted, or a restore has undone an update. */
  async #keepListed(lease: Lease, mayBeRestored: boolean): Promise<void> {
    const session = this.#session;
    const signal = lease.lost;
    const request = { key: this.#scope.key(this.key) };
    for (;;) {
      const { kvs, header } = await session.retryUntilAborted(methods.range, request, { signal });
      const pair = pairOf(kvs[0], this.#scope);
      // A key with another lease belongs to a later registration of this id.
      const isOutdated =
        mayBeRestored && pair?.lease === lease.id && !equalBytes(pair.bytes, toBytes(this.#value));
      if (pair !== undefined && !isOutdated) {
        const from = { revision: header?.revision ?? 0, signal };
        mayBeRestored = (await waitForChange(session.watches, request, from)) === "unknown";
        continue;
      }
      await this.#kv.put(this.key, this.#value, { lease, signal, ifUnchanged: pair });
      await session.sleep(retryMs, signal);
    }
  }

  /**
   * Runs `work` in the background until it succeeds or the signal aborts. Even a missing permission or a
   * full database can pass, but somebody has to act, so those cause a warning.
   */
  #keepTrying(signal: AbortSignal, work: () => Promise<void>): void {
    const session = this.#session;
    const run = async (): Promise<void> => {
      for (let refusals = 0; !signal.aborted; refusals++) {
        try {
          return await session.retry(signal, work);
        } catch (error) {
          if (signal.aborted || isClosed(error)) return;
          if (refusals === 0 && !isLeaseNotFound(error))
            process.emitWarning(
              `cannot keep ${JSON.stringify(this.key)} registered: ${errorText(error)}`,
              { code: "QUORATE_REGISTRATION_FAILED" },
            );
        }
        await session.sleep(
          exponentialBackoffMs(refusals, refusalBackoff, session.host.random),
          signal,
        );
      }
    };
    void run();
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
   * Lists an instance until it is closed. `value` says how to reach it.
   * @throws {EtcdError} If the lease or the put fails.
   */
  async register(id: string, value: Bytes, options: RegisterOptions = {}): Promise<Registration> {
    checkOptions("register", options, { ttlSeconds: is.finite, ...callRules });
    return await Registration.open(this.#deps, [`${this.name}/${id}`, value], options);
  }

  /**
   * Returns a view of the registered instances, by id.
   * @throws {EtcdError} Like `view`.
   */
  instances(options: ViewOptions = {}): Promise<View> {
    const scope = this.#deps.scope.within(`${this.name}/`);
    return View.open({ session: this.#deps.session, scope, target: { prefix: "" } }, options);
  }
}
