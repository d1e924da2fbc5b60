// Holds a program's settings. Where `render` writes a file, this validates an object, and keeps the last valid one.
import { errorText, escapeForTerminal, formatDuration, OperationError } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import {
  type KeysVersion,
  type Layer,
  memoized,
  type Reading,
  reportedSourcesOf,
} from "../../settings/index.ts";
import type { Scope } from "../keys.ts";
import { Retries } from "../retries.ts";
import type { Session } from "../session.ts";
import { abortable, CallError, isStaleToken, notify } from "../wire/index.ts";
import { type SettingsCache, warnOfCache } from "./cache.ts";
import { SettingsDocument } from "./document.ts";
import type { Destination } from "./follower.ts";
import { layersOf, type Layout, type Selection } from "./layout.ts";
import { realSourcesOf, type SettingsOptions } from "./options.ts";
import type { DeliveryProgress } from "./progress.ts";
import { readFailureOf } from "./read-layers.ts";
import type { SettingsReader } from "./reader.ts";
import type { Accepted, Receiver, SettingsRead } from "./receiver.ts";
import { pollMs, type RenderFailure, type RenderResult, type RenderSuccess } from "./schedule.ts";
import type { SourceWatches } from "./source-watches.ts";
import { spellingWarnings } from "./spellings.ts";
import { validate } from "./validate.ts";

/** A read follows a change, so the object is not current if the read and its validation take longer than this. */
const readMsMax = 5000;
const spellingWarningsMax = 100;

interface LoaderDeps<Value> extends Pick<
  SettingsOptions<Value>,
  "schema" | "onInvalid" | "separator"
> {
  readonly session: Session;
  readonly scope: Scope;
  readonly selection: Selection;
  readonly reader: SettingsReader;
  readonly watches: SourceWatches;
  readonly cache: SettingsCache | undefined;
  /** Aborts when the settings are closed. */
  readonly signal: AbortSignal;
  /** Called after each read, whatever its result. */
  readonly onUpdate: () => void;
}

export interface Loaded<Value> {
  readonly value: Value;
  readonly json: string;
  readonly revision: number;
  readonly origin: "stored" | "cache" | "canary";
}

export interface Failure extends RenderFailure {
  readonly error: CallError;
  /** The keys that were refused, if they could be read. */
  readonly version?: KeysVersion | undefined;
}

type Step<Value> =
  | { readonly kind: "read" }
  | ({ readonly kind: "loaded" } & Loaded<Value>)
  | { readonly kind: "finished"; readonly result: RenderSuccess | Failure };

const isRefusedChange = ({ outcome }: Failure): boolean =>
  outcome !== "unreachable" && outcome !== "read-refused";

function nameOf({ environment, sources }: Selection): string {
  const quoted = (text: string): string => `"${escapeForTerminal(text)}"`;
  if (environment)
    return `the settings of ${quoted(environment.app)} in ${quoted(environment.env)}`;
  return `the settings of ${sources.map(({ key }) => quoted(key)).join(", ")}`;
}

const documentOf = memoized(
  (layers: readonly Layer[], separator: string) => new SettingsDocument(layers, separator),
);

export class SettingsLoader<Value> implements Destination {
  /** The last valid object. */
  loaded: Loaded<Value> | undefined;
  /** Why the last read gave no valid object. */
  failure: Failure | undefined;
  /** True once the cluster has responded to a read. */
  hasRead = false;
  readonly name: string;
  readonly reading: Reading;
  readonly #deps: LoaderDeps<Value>;
  readonly #retries: Retries;
  readonly #spellingWarnings = new Set<string>();
  #readingSinceMs = Infinity;
  /** Identifies the last refused change that the program was told about. */
  #announced: string | undefined;
  /** Identifies the stored settings that were last offered to the cache. */
  #cached: { readonly json: string; readonly definition: string } | undefined;

  constructor(deps: LoaderDeps<Value>) {
    this.#deps = deps;
    this.#retries = new Retries(deps.session.wire);
    this.name = nameOf(deps.selection);
    this.reading = this.#readingOf(deps.selection);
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
    const { session, reader, watches, signal, onUpdate } = this.#deps;
    const endRead = watches.beginRead();
    this.#readingSinceMs = session.host.nowMs();
    const result = await this.#load(progress);
    this.#readingSinceMs = Infinity;
    if (signal.aborted) return result;
    this.#record({ kind: "finished", result });
    endRead(reader.watched);
    // A start that fails closes at once, and its last status must have the reason.
    progress.stepIsDone({ stale: this.failure?.outcome, reload: "done" });
    if (this.#retries.hasStarted) this.#announce();
    onUpdate();
    return result;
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
    const { cache } = this.#deps;
    if (cache === undefined) return;
    try {
      const { revision, layout, layers, ageMs } = await cache.read();
      const document = this.#documentOf(layout, layers);
      const value = await this.#valueOf(document);
      if (this.loaded !== undefined || this.failure?.outcome === "read-refused") return;
      this.#record({ kind: "loaded", value, json: document.json, revision, origin: "cache" });
      const age = formatDuration(Math.round(ageMs / 1000) * 1000);
      warnOfCache(`${this.name} come from the cache ${cache.name}, which is ${age} old: ${why}`);
    } catch (error) {
      warnOfCache(`cannot use the cache ${cache.name}: ${escapeForTerminal(errorText(error))}`);
    }
  }

  /** Only this changes `loaded`, `failure` and `hasRead`. A failure leaves the last valid object. */
  #record(step: Step<Value>): void {
    if (step.kind === "read") {
      this.hasRead = true;
      this.#retries.succeeded();
    } else if (step.kind === "loaded") this.loaded = step;
    else this.failure = "error" in step.result ? step.result : undefined;
  }

  #readingOf({ sources, application }: Layout): Reading {
    const separator = application?.definition.separator ?? this.#deps.separator ?? "/";
    const reported = reportedSourcesOf(realSourcesOf(this.#deps.scope, sources));
    return { ...reported, format: "json", separator, keepsCase: false };
  }

  #documentOf(layout: Layout, layers: readonly Layer[]): SettingsDocument {
    return documentOf(layers, this.#readingOf(layout).separator);
  }

  async #load(progress: DeliveryProgress): Promise<RenderSuccess | Failure> {
    const { reader, signal } = this.#deps;
    let version: KeysVersion | undefined;
    try {
      const read = await reader.read(signal);
      version = read.version;
      this.#record({ kind: "read" });
      await this.#pause();
      const receiver: Receiver = {
        reading: this.#readingOf(read.layout),
        contentOf: (layers) => this.#documentOf(read.layout, layers).bytes,
        accept: (layers, origin) => this.#accept(read, layers, origin),
      };
      // The only failures that `deliver` returns are those of `#accept`.
      return (await reader.deliver(read, receiver, progress)) as RenderSuccess | Failure;
    } catch (error) {
      return this.#failureOf(error, version);
    }
  }

  async #accept(
    read: SettingsRead,
    layers: readonly Layer[],
    origin: "stored" | "canary",
  ): Promise<Accepted | Failure> {
    const { revision, layout, version } = read;
    const document = this.#documentOf(layout, layers);
    const { json } = document;
    try {
      const value = this.loaded?.json === json ? this.loaded.value : await this.#valueOf(document);
      this.#record({ kind: "loaded", value, json, revision, origin });
    } catch (error) {
      if (this.#deps.signal.aborted || !(error instanceof CallError)) throw error;
      const retryMs = error.isRetryable ? pollMs : undefined;
      return { outcome: "invalid-settings", reason: error.message, error, version, retryMs };
    }
    if (origin === "canary") await this.#cacheStoredKeys(read);
    else if (this.#isNewToCache(layout, json)) this.#deps.cache?.save({ revision, layout, layers });
    return { outcome: "delivered", content: document.bytes };
  }

  #isNewToCache({ application }: Layout, json: string): boolean {
    const last = this.#cached;
    this.#cached = { json, definition: JSON.stringify(application?.definition ?? null) };
    return last?.json !== json || last.definition !== this.#cached.definition;
  }

  /** The cache never holds a canary's values, because nobody could take them back during an outage. */
  async #cacheStoredKeys({ revision, layout, keys }: SettingsRead): Promise<void> {
    const { cache } = this.#deps;
    if (cache === undefined) return;
    try {
      const layers = layersOf(layout, keys);
      const document = this.#documentOf(layout, layers);
      if (!this.#isNewToCache(layout, document.json)) return;
      await this.#valueOf(document);
      cache.save({ revision, layout, layers });
    } catch (error) {
      // If the stored keys are invalid, the cache keeps the last valid ones.
      this.#cached = undefined;
      if (!(error instanceof CallError || error instanceof OperationError)) throw error;
    }
  }

  /** Each step takes some milliseconds for thousands of settings, so the program's own work runs between them. */
  #pause(): Promise<void> {
    return this.#deps.session.sleep(0, this.#deps.signal);
  }

  async #valueOf(document: SettingsDocument): Promise<Value> {
    const { schema, signal } = this.#deps;
    const pause = (): Promise<void> => this.#pause();
    await pause();
    if (schema === undefined) return document.toObject() as Value;
    const value = await abortable(validate(document, schema, pause), signal);
    await pause();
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
    const code = failure.outcome === "invalid-settings" ? Code.InvalidArgument : Code.NotFound;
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
