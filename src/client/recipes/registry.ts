// Services by name, each instance listed as long as its process lives.
import { equalBytes } from "../../base/index.ts";
import { type Bytes, type Scope, toBytes } from "../keys.ts";
import type { Kv } from "../kv.ts";
import type { Lease } from "../lease/lease.ts";
import {
  type CallOptions,
  callRules,
  checkArgument,
  checkNoOptions,
  checkOptions,
  is,
} from "../options.ts";
import { pairOf } from "../pair.ts";
import { isTransient, type Session, unlimited } from "../session.ts";
import { View, type ViewOptions } from "../view.ts";
import { waitForChange } from "../watch/wait-for-change.ts";
import { isClosed, methods } from "../wire/index.ts";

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
/** The pause between attempts to register again. */
const retryMs = 1000;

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
    { ttlSeconds = ttlSecondsDefault, ...options }: RegisterOptions,
  ): Promise<Registration> {
    const registration = new Registration(deps, pair, ttlSeconds);
    await registration.#register(options);
    return registration;
  }

  /**
   * Replaces the instance's value.
   * @throws {EtcdError} If the put fails. The value still applies when the instance registers again.
   */
  async update(value: Bytes, options: CallOptions = {}): Promise<void> {
    checkOptions("update", options, callRules);
    this.#value = value;
    await this.#kv.put(this.key, value, { lease: this.#lease, idempotent: true, ...options });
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
    // This tries until it succeeds or the registration is closed, and never rejects.
    lease.lost.addEventListener("abort", () => void this.#registerAgain(), { once: true });
    // This ends with the lease. It fails earlier if the user may write the key but not read it.
    this.#keepListed(lease).catch(() => {});
  }

  /** Puts the key again if it was deleted, or a restore has undone an update. */
  async #keepListed(lease: Lease): Promise<void> {
    const session = this.#session;
    const signal = lease.lost;
    const request = { key: this.#scope.key(this.key) };
    let mayBeRestored = false;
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
      try {
        await this.#kv.put(this.key, this.#value, { lease, signal, ifUnchanged: pair });
      } catch (error) {
        if (!isTransient(error)) throw error;
      }
      await session.sleep(retryMs, signal);
    }
  }

  async #registerAgain(): Promise<void> {
    const { signal } = this.#closed;
    while (!signal.aborted) {
      try {
        return await this.#register({ signal, ...unlimited });
      } catch (error) {
        if (isClosed(error)) return;
        await this.#session.sleep(retryMs, signal);
      }
    }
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
