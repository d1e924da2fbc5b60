// Everything that a client does below one prefix: keys and values, and the recipes on top of them.
import type { Bytes } from "./keys.ts";
import { type Codec, codecOf } from "./keyspace/codec.ts";
import { Keyspace } from "./keyspace/keyspace.ts";
import type { StandardSchema } from "./keyspace/standard-schema.ts";
import { Kv } from "./kv.ts";
import { checkNoOptions } from "./options.ts";
import { ClaimQueue, type LockOptions } from "./recipes/claim-queue.ts";
import { Lock, runWhileHeld } from "./recipes/claim.ts";
import { Election } from "./recipes/election.ts";
import { Registry } from "./recipes/registry.ts";
import { Semaphore } from "./recipes/semaphore.ts";
import { LiveSettings } from "./settings/live-settings.ts";
import {
  type ApplicationOptions,
  checkedArguments,
  type SettingsOptions,
} from "./settings/options.ts";

/** The keys under one prefix. The client itself is the namespace of all keys. */
export class Namespace extends Kv {
  /**
   * Returns a namespace that adds `prefix` to every key, and strips it from results. This also
   * applies to its locks and watches.
   * @example await etcd.namespace("app/").put("a", "1"); // writes app/a
   */
  namespace(prefix: Bytes): Namespace {
    return new Namespace(this.session, this.scope.within(prefix));
  }

  /**
   * Returns a keyspace with typed keys, whose JSON values are validated by a schema. `put` takes
   * the schema's input type, and reads return its output, with defaults and transforms applied.
   * @throws {EtcdError} With `Code.InvalidArgument` if the template is malformed.
   * @example const settings = etcd.keyspace("/cfg/{name}", z.object({ port: z.number().default(80) }));
   */
  keyspace<const Text extends string, Value, Input = Value>(
    template: Text,
    schema: StandardSchema<Input, Value>,
  ): Keyspace<Text, Value, Input>;
  /**
   * Returns a keyspace with typed keys and values.
   * @throws {EtcdError} With `Code.InvalidArgument` if the template is malformed.
   * @example const services = etcd.keyspace("/svc/{env}/{name}", json<{ port: number }>());
   */
  keyspace<const Text extends string, Value, Input = Value>(
    template: Text,
    codec: Codec<Value, Input> | StandardSchema<Input, Value>,
  ): Keyspace<Text, Value, Input>;
  keyspace<const Text extends string, Value, Input>(
    template: Text,
    codec: Codec<Value, Input> | StandardSchema<Input, Value>,
  ): Keyspace<Text, Value, Input> {
    const { session, scope } = this;
    return new Keyspace({ kv: this, session, scope }, template, codecOf(codec));
  }

  /**
   * Returns the settings of an application's environment as one validated object, which is kept up to
   * date. It follows the application's definition, and reports what it has.
   * @throws {EtcdError} If the definition or the settings are invalid or the cluster does not respond in
   * time, unless the cache has valid ones. Also if the read is refused, or the environment has no keys.
   * @example await using settings = await etcd.settings({ app: "shop", env: "prod", schema });
   */
  settings<Value>(
    options: ApplicationOptions<Value> & { readonly schema: StandardSchema<unknown, Value> },
  ): Promise<LiveSettings<Value>>;
  /** Without a schema, the object equals the parsed output of `quorate render --format json`. */
  settings(options: ApplicationOptions<Record<string, unknown>>): Promise<LiveSettings>;
  /**
   * Returns the keys below the prefixes as one validated object, which is kept up to date. A later
   * prefix overrides an earlier one, by the rules of `quorate render --format json`.
   * @throws {EtcdError} If the settings are invalid or the cluster does not respond in time, unless
   * the cache has valid ones. Also if the read is refused, or a prefix that is not optional has no keys.
   * @example await using settings = await etcd.settings(["common/shop/", "prod/shop/"], { schema });
   */
  settings<Value>(
    prefixes: string | readonly string[],
    options: SettingsOptions<Value> & { readonly schema: StandardSchema<unknown, Value> },
  ): Promise<LiveSettings<Value>>;
  /** Without a schema, the object equals the parsed output of `quorate render --format json`. */
  settings(
    prefixes: string | readonly string[],
    options?: SettingsOptions<Record<string, unknown>>,
  ): Promise<LiveSettings>;
  async settings(
    first: string | readonly string[] | ApplicationOptions,
    second?: SettingsOptions,
  ): Promise<LiveSettings<unknown>> {
    const { session, scope } = this;
    const { selection, options } = checkedArguments(scope, first, second);
    return await LiveSettings.open({ session, scope, selection }, options);
  }

  /**
   * Acquires a lock, waiting as long as someone else holds it. The keys under `name/` are the
   * lock's queue, so store nothing else there.
   * @throws {EtcdError} At the timeout, on an abort, if the given lease is lost, or with
   * `Code.FailedPrecondition` if a key without a lease blocks the queue.
   * @example await using lock = await etcd.lock("locks/job", { timeoutMs: 5000 });
   */
  async lock(name: string, options: LockOptions = {}): Promise<Lock> {
    return new Lock(await this.#queue(name).acquire("", options));
  }

  /**
   * Acquires a lock, or returns undefined if somebody else holds it.
   * @throws {EtcdError} Like `lock`. The client's timeout applies.
   */
  async tryLock(name: string, options: LockOptions = {}): Promise<Lock | undefined> {
    const holding = await this.#queue(name).tryAcquire("", options);
    return holding && new Lock(holding);
  }

  /**
   * Acquires a lock, runs `work`, and releases the lock, even if `work` throws. Returns the result
   * of `work`.
   * @throws {EtcdError} Like `lock`. If the lock was lost before `work` finished, it throws the
   * reason of `lock.lost`.
   * @example await etcd.withLock("locks/job", (lock) => runJob({ signal: lock.lost }));
   */
  withLock<Result>(
    name: string,
    work: (lock: Lock) => Promise<Result> | Result,
    options: LockOptions = {},
  ): Promise<Result> {
    return runWhileHeld(() => this.lock(name, options), work);
  }

  /**
   * Returns a semaphore. All its users must pass the same number of permits.
   * @throws {RangeError} If `permits` is not a whole number above 0.
   * @example await using permit = await etcd.semaphore("locks/uploads", 3).acquire();
   */
  semaphore(name: string, permits: number): Semaphore {
    checkNoOptions("semaphore", arguments[2], "pass them to acquire");
    if (!Number.isSafeInteger(permits) || permits < 1) {
      throw new RangeError(`a semaphore must have at least one permit, not ${permits}`);
    }
    return new Semaphore(this.#queue(name, permits));
  }

  /**
   * Returns an election. The keys below `name/` are its candidates.
   * @example await using leadership = await etcd.election("scheduler").campaign("10.0.0.1:80");
   */
  election(name: string): Election {
    checkNoOptions("election", arguments[1], "pass them to campaign");
    return new Election(this.#queue(name));
  }

  /**
   * Returns a service registry, in which each instance is listed as long as its process is running.
   * @example await using registration = await etcd.registry("api").register("one", "10.0.0.1:80");
   */
  registry(name: string): Registry {
    checkNoOptions("registry", arguments[1], "pass them to register");
    return new Registry({ kv: this, session: this.session, scope: this.scope }, name);
  }

  #queue(name: string, permits = 1): ClaimQueue {
    return new ClaimQueue(this.session, this.scope, name, permits);
  }
}
