// Holds a program's settings. Where `render` writes a file, this validates an object, and keeps the last valid one.
import { errorText, escapeForTerminal, formatDuration, OperationError } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import type { KeysVersion, Source } from "../../settings/index.ts";
import type { Kv } from "../kv.ts";
import { Retries } from "../retries.ts";
import type { Session } from "../session.ts";
import { abortable, CallError, isStaleToken, notify } from "../wire/index.ts";
import { type CachedKeys, type SettingsCache, warnOfCache } from "./cache.ts";
import type { CanaryMember, CanaryRead, CanaryReceiver } from "./canary-member.ts";
import { SettingsDocument } from "./document.ts";
import type { Destination } from "./follower.ts";
import type { SettingsOptions } from "./options.ts";
import type { DeliveryProgress } from "./progress.ts";
import { layersOf, readFailureOf, readKeys } from "./read-layers.ts";
import { pollMs, type RenderFailure, type RenderResult } from "./schedule.ts";
import type { SourceWatches } from "./source-watches.ts";
import { spellingWarnings } from "./spellings.ts";
import { validate } from "./validate.ts";

/** A read follows a change, so the object is not current if the read and its validation take longer than this. */
const readMsMax = 5000;
const spellingWarningsMax = 100;

interface LoaderDeps<Value> extends Pick<SettingsOptions<Value>, "schema" | "onInvalid"> {
  readonly session: Session;
  readonly etcd: Kv;
  readonly sources: readonly Source[];
  readonly separator: string;
  readonly watches: SourceWatches;
  readonly cache: SettingsCache | undefined;
  readonly canary: CanaryMember | undefined;
  /** Aborts when the settings are closed. */
  readonly signal: AbortSignal;
  /** Called after each read, whatever its result. */
  readonly onUpdate: () => void;
}

export interface Loaded<Value> {
  readonly value: Value;
  readonly json: string;
  readonly revision: number;
  readonly isFromCache: boolean;
  readonly isCanary?: boolean;
}

export interface Failure extends RenderFailure {
  readonly error: CallError;
  /** The keys that were refused, if they could be read. */
  readonly version?: KeysVersion | undefined;
}

const isRefusedChange = ({ outcome }: Failure): boolean =>
  outcome === "invalid-settings" || outcome === "no-keys";

export class SettingsLoader<Value> implements Destination {
  /** The last valid object. */
  loaded: Loaded<Value> | undefined;
  /** Why the last read gave no valid object. */
  failure: Failure | undefined;
  /** True once the cluster has responded to a read. */
  hasRead = false;
  readonly name: string;
  readonly #deps: LoaderDeps<Value>;
  readonly #retries: Retries;
  readonly #spellingWarnings = new Set<string>();
  #readingSinceMs = Infinity;
  /** Identifies the last refused change that the program was told about. */
  #announced: string | undefined;
  /** The stored settings that were last validated for the cache during a canary. */
  #storedJson: string | undefined;

  constructor(deps: LoaderDeps<Value>) {
    this.#deps = deps;
    this.#retries = new Retries(deps.session.wire);
    const prefixes = deps.sources.map(({ key }) => `"${escapeForTerminal(key)}"`);
    this.name = `the settings of ${prefixes.join(", ")}`;
  }

  get isCurrent(): boolean {
    const { session, watches } = this.#deps;
    const isReadLate = session.host.nowMs() - this.#readingSinceMs > readMsMax;
    return this.failure === undefined && watches.areCurrent && !isReadLate;
  }

  /** Why the object is not current. */
  get reason(): CallError {
    return this.failure?.error ?? this.#retries.reason;
  }

  async render(progress: DeliveryProgress): Promise<RenderResult> {
    const { session, watches, signal, onUpdate } = this.#deps;
    const endRead = watches.beginRead();
    this.#readingSinceMs = session.host.nowMs();
    const failure = await this.#load(progress);
    this.#readingSinceMs = Infinity;
    if (!signal.aborted) {
      this.failure = failure;
      endRead();
      // A start that fails closes at once, and its last report must have the reason.
      progress.stepIsDone({ stale: failure?.outcome, reload: "done" });
      if (this.#retries.hasStarted) this.#announce();
      onUpdate();
    }
    return failure ?? { outcome: "unchanged", needsReload: false };
  }

  reload(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  /** `reason` and the warnings say what the loop would log. */
  log(): void {}

  /** From now on, failures cause warnings. Before, they make the start fail. */
  started(): void {
    this.#retries.hasStarted = true;
    this.#announce();
  }

  /** Loads the cache, unless the cluster gives an object meanwhile. `why` says why it is needed. */
  async useCache(why: string): Promise<void> {
    const { cache, separator } = this.#deps;
    if (cache === undefined) return;
    try {
      const { revision, layers, ageMs } = await cache.read();
      const document = new SettingsDocument(layers, separator);
      const value = await this.#valueOf(document);
      if (this.loaded !== undefined || this.failure?.outcome === "read-refused") return;
      this.loaded = { value, json: document.json, revision, isFromCache: true };
      const age = formatDuration(Math.round(ageMs / 1000) * 1000);
      warnOfCache(`${this.name} come from the cache ${cache.name}, which is ${age} old: ${why}`);
    } catch (error) {
      warnOfCache(`cannot use the cache ${cache.name}: ${escapeForTerminal(errorText(error))}`);
    }
  }

  async #load(progress: DeliveryProgress): Promise<Failure | undefined> {
    const { etcd, sources, canary, signal } = this.#deps;
    let version: KeysVersion | undefined;
    try {
      const read = await (canary?.read(signal) ?? readKeys(etcd, sources, signal));
      if (await this.#takeCanary(read, progress)) return undefined;
      const layers = layersOf(sources, read.keys);
      version = read.version;
      this.hasRead = true;
      this.#retries.succeeded();
      const { json } = await this.#accept({ revision: read.revision, layers });
      progress.fileIsCurrent({ revision: read.revision, version, content: Buffer.from(json) });
      return undefined;
    } catch (error) {
      if (version === undefined || !(error instanceof CallError))
        return this.#failureOf(error, version);
      const retryMs = error.isRetryable ? pollMs : undefined;
      return { outcome: "invalid-settings", reason: error.message, error, version, retryMs };
    }
  }

  /** Returns true if the object is now that of a canary. */
  async #takeCanary(read: CanaryRead, progress: DeliveryProgress): Promise<boolean> {
    const { canary, separator, signal } = this.#deps;
    const receiver: CanaryReceiver = {
      contentOf: (layers) => Buffer.from(new SettingsDocument(layers, separator).json),
      accept: async (layers) => {
        try {
          await this.#accept({ revision: read.revision, layers }, { isCanary: true });
          return { outcome: "unchanged", needsReload: false };
        } catch (error) {
          if (signal.aborted || !(error instanceof CallError)) throw error;
          return { outcome: "invalid-settings", reason: error.message };
        }
      },
    };
    if ((await canary?.deliver(read, receiver, progress)) === undefined) return false;
    this.hasRead = true;
    this.#retries.succeeded();
    await this.#cacheStoredKeys(read);
    return true;
  }

  /** The cache never holds a canary's values, because nobody could take them back during an outage. */
  async #cacheStoredKeys({ revision, keys }: CanaryRead): Promise<void> {
    const { sources, separator, cache } = this.#deps;
    if (cache === undefined) return;
    try {
      const layers = layersOf(sources, keys);
      const document = new SettingsDocument(layers, separator);
      if (document.json === this.#storedJson) return;
      this.#storedJson = document.json;
      await this.#valueOf(document);
      cache.save({ revision, layers });
    } catch (error) {
      // If the stored keys are invalid, the cache keeps the last valid ones.
      if (!(error instanceof CallError || error instanceof OperationError)) throw error;
    }
  }

  async #accept(
    { revision, layers }: CachedKeys,
    { isCanary } = { isCanary: false },
  ): Promise<Loaded<Value>> {
    const { separator, cache } = this.#deps;
    const document = new SettingsDocument(layers, separator);
    const { json } = document;
    const last = this.loaded;
    const isSame = last?.json === json;
    const value = isSame ? last.value : await this.#valueOf(document);
    if (!isCanary) {
      this.#storedJson = undefined;
      if (!isSame || last.isFromCache || last.isCanary === true) cache?.save({ revision, layers });
    }
    this.loaded = { value, json, revision, isFromCache: false, isCanary };
    return this.loaded;
  }

  async #valueOf(document: SettingsDocument): Promise<Value> {
    const { schema, signal } = this.#deps;
    if (schema === undefined) return document.toObject() as Value;
    const value = await abortable(validate(document, schema), signal);
    for (const text of spellingWarnings(document, value)) {
      const warned = this.#spellingWarnings;
      if (warned.has(text) || warned.size >= spellingWarningsMax) continue;
      warned.add(text);
      process.emitWarning(text, { code: "QUORATE_IGNORED_SETTING" });
    }
    return value;
  }

  #failureOf(error: unknown, version: KeysVersion | undefined): Failure {
    const failure = readFailureOf(error, this.#deps.session.wire.endpoints);
    if (error instanceof CallError) {
      // A missing or rejected token is retryable, but it must not pass for an outage, which allows the cache.
      const outcome = isStaleToken(error.message) ? "read-refused" : failure.outcome;
      return { ...failure, outcome, error };
    }
    const { message, cause } = error as OperationError;
    // The error keeps etcd's message, so that `isPermissionDenied` knows it. Its cause names the prefix.
    if (cause instanceof CallError)
      return { ...failure, error: cause.with({ cause: new Error(message) }) };
    const code = failure.outcome === "no-keys" ? Code.NotFound : Code.InvalidArgument;
    return { ...failure, error: new CallError(code, message), version };
  }

  #announce(): void {
    const { failure } = this;
    if (failure === undefined) {
      this.#announced = undefined;
      return;
    }
    if (!isRefusedChange(failure)) {
      // This warns if the cluster keeps refusing the reads, as it does for a view.
      this.#retries.shouldRetry(failure.error);
      return;
    }
    const change = JSON.stringify([failure.reason, failure.version]);
    if (change === this.#announced) return;
    this.#announced = change;
    const { onInvalid } = this.#deps;
    if (onInvalid !== undefined) return notify(onInvalid, failure.error);
    const text = `${this.name} keep their last valid values: ${failure.reason}`;
    process.emitWarning(text, { code: "QUORATE_INVALID_SETTINGS" });
  }
}
