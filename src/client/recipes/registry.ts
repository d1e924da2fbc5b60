// Services by name, each instance listed as long as its process lives.
import type { Lease } from "../lease/lease.ts";
import type { Bytes } from "../keys.ts";
import type { Namespace } from "../namespace.ts";
import { type CallOptions, retryUntilAborted, type Session } from "../session.ts";
import type { View, ViewOptions } from "../view.ts";
import { isClosed } from "../wire/index.ts";

export interface RegisterOptions extends CallOptions {
  /** How long the instance stays listed when its process falls silent: 10 s by default. */
  readonly ttlSeconds?: number | undefined;
}

const ttlSecondsDefault = 10;
/** Between attempts to be listed again. */
const retryMs = 1000;

/** One instance. It is listed again by itself when a long outage has ended its lease. */
export class Registration implements AsyncDisposable {
  readonly key: string;
  readonly #session: Session;
  readonly #space: Namespace;
  readonly #ttlSeconds: number;
  readonly #closed = new AbortController();
  #value: Bytes;
  #lease: Lease | undefined;

  private constructor(
    { session, space }: RegistryDeps,
    [key, value]: readonly [string, Bytes],
    ttlSeconds: number,
  ) {
    this.#session = session;
    this.#space = space;
    this.key = key;
    this.#value = value;
    this.#ttlSeconds = ttlSeconds;
  }

  static async open(
    deps: RegistryDeps,
    pair: readonly [string, Bytes],
    { ttlSeconds = ttlSecondsDefault, ...limits }: RegisterOptions,
  ): Promise<Registration> {
    const registration = new Registration(deps, pair, ttlSeconds);
    await registration.#list(limits);
    return registration;
  }

  async update(value: Bytes, limits: CallOptions = {}): Promise<void> {
    this.#value = value;
    await this.#space.put(this.key, value, { lease: this.#lease, idempotent: true, ...limits });
  }

  /** Takes the instance off the list. */
  async close(): Promise<void> {
    this.#closed.abort();
    await this.#lease?.[Symbol.asyncDispose]();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #list(limits: CallOptions): Promise<void> {
    const lease = await this.#space.lease({ ttlSeconds: this.#ttlSeconds, ...limits });
    try {
      await this.#space.put(this.key, this.#value, { ...limits, lease, idempotent: true });
      // The lease may have been lost while the answer was on its way.
      lease.lost.throwIfAborted();
    } catch (error) {
      await lease[Symbol.asyncDispose]();
      throw error;
    }
    this.#lease = lease;
    // It tries until it succeeds, or nobody wants it any more, and never rejects.
    lease.lost.addEventListener("abort", () => void this.#listAgain(), { once: true });
  }

  async #listAgain(): Promise<void> {
    const { signal } = this.#closed;
    while (!signal.aborted) {
      try {
        return await this.#list(retryUntilAborted(signal));
      } catch (error) {
        if (isClosed(error)) return;
        await this.#session.pause(retryMs, signal);
      }
    }
  }
}

interface RegistryDeps {
  readonly session: Session;
  readonly space: Namespace;
}

export class Registry {
  readonly name: string;
  readonly #deps: RegistryDeps;

  constructor(session: Session, space: Namespace, name: string) {
    this.#deps = { session, space };
    this.name = name;
  }

  /** Lists an instance until it is disposed of. `value` says how to reach it. */
  register(id: string, value: Bytes, options: RegisterOptions = {}): Promise<Registration> {
    return Registration.open(this.#deps, [`${this.name}/${id}`, value], options);
  }

  /** A live view of the registered instances, by id. */
  instances(options: ViewOptions = {}): Promise<View> {
    return this.#deps.space.namespace(`${this.name}/`).view("", options);
  }
}
