// What `settings` returns.
import { closing } from "../generators.ts";
import { checkOptions, is } from "../options.ts";
import type { Session } from "../session.ts";
import { closedReason, staleReadWarning } from "../closed-copy.ts";
import { type CallError, closedError, onAbort } from "../wire/index.ts";
import type { Loaded } from "./loader.ts";
import type { SettingsOptions } from "./options.ts";
import { type SettingsSource, Subscription } from "./subscription.ts";

/**
 * The settings below some prefixes, as one object that is kept up to date. It keeps the last valid
 * object during an outage, and while the cluster holds an invalid value.
 */
export class LiveSettings<Value = Record<string, unknown>> implements AsyncDisposable {
  /** The name of the application's environment. Undefined for plain prefixes. */
  readonly environment: string | undefined;
  readonly #session: Session;
  readonly #subscription: Subscription<Value>;
  readonly #warnOfStaleRead: () => void;

  private constructor({ session, selection }: SettingsSource, subscription: Subscription<Value>) {
    this.environment = selection.environment?.env;
    this.#session = session;
    this.#subscription = subscription;
    this.#warnOfStaleRead = staleReadWarning(
      `${subscription.loader.name} were read after they or their client were closed, so they may be out of date`,
    );
  }

  /**
   * Resolves when there is a first object.
   * @internal
   */
  static async open<Value>(
    source: SettingsSource,
    options: SettingsOptions<Value>,
  ): Promise<LiveSettings<Value>> {
    const subscription = new Subscription(source, options);
    await subscription.start(options);
    return new LiveSettings(source, subscription);
  }

  /**
   * The last valid object, which is from one revision. A change replaces it with a new object. After
   * closing, the first read causes a warning.
   */
  get value(): Value {
    if (this.#subscription.ended.aborted) this.#warnOfStaleRead();
    return this.#loaded.value;
  }

  /** The revision at which `value` was read. After a restore it can be lower than before. */
  get revision(): number {
    return this.#loaded.revision;
  }

  /**
   * True while `value` is what the cluster holds, and changes arrive from a healthy member. Do not base a
   * liveness or readiness probe on it, because one invalid value makes it false on every replica.
   */
  get isCurrent(): boolean {
    return !this.#subscription.ended.aborted && this.#subscription.loader.isCurrent;
  }

  /** True from a start with the cache until the cluster has given a valid object. */
  get isFromCache(): boolean {
    return this.#loaded.origin === "cache";
  }

  /** True while `value` has the values of a request that is not approved yet. */
  get hasCanary(): boolean {
    return this.#loaded.origin === "canary";
  }

  /** Why the settings are not current. Undefined while they are. */
  get error(): CallError | undefined {
    const { ended, crash, loader } = this.#subscription;
    if (this.#session.wire.closed.aborted) return closedError();
    if (ended.aborted) return crash ?? closedReason("the settings object");
    return loader.isCurrent ? undefined : loader.reason;
  }

  /**
   * Yields each new object after this call. A loop that falls behind gets only the latest one. The
   * loop ends when the signal aborts, or when the settings or the client are closed.
   */
  changes(
    options: { readonly signal?: AbortSignal | undefined } = {},
  ): AsyncGenerator<Value, void, undefined> {
    checkOptions("changes", options, { signal: is.signal });
    const subscription = this.#subscription;
    const scope = this.#session.abortScope([options.signal, subscription.ended]);
    const latest = (): Loaded<Value> => this.#loaded;
    let { json } = latest();
    let wake = (): void => {};
    if (!scope.signal.aborted)
      onAbort(
        scope.signal,
        subscription.listen(() => wake()),
      );
    onAbort(scope.signal, () => wake());
    async function* drain(): AsyncGenerator<Value, void, undefined> {
      using _ = scope;
      while (!scope.signal.aborted) {
        if (latest().json === json) {
          await new Promise<void>((resolve) => (wake = resolve));
          continue;
        }
        json = latest().json;
        yield latest().value;
      }
      if (subscription.crash !== undefined) throw subscription.crash;
    }
    return closing(drain(), () => scope.abort());
  }

  /**
   * Stops the updates, and reports the stop. Await it before you close the client, or the console
   * shows this process as silent. It takes at most about four seconds, and does not reject.
   */
  close(): Promise<void> {
    return this.#subscription.close({ isOrderly: true });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  get #loaded(): Loaded<Value> {
    return this.#subscription.loader.loaded!;
  }
}
