// The file that keeps a program's last valid keys. It has the stored keys instead of the object, so that
// a later release of the program can validate them with its own schema.
import { randomBytes } from "node:crypto";
import { mkdir, open, readFile, rename, rm, stat } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { errorText, escapeForTerminal } from "../../base/index.ts";
import { textOf } from "../../io/text/index.ts";
import {
  type CachedKey,
  cacheVersion,
  type Layer,
  memoized,
  parseCache,
  type StoredKey,
} from "../../settings/index.ts";
import { layersOf, type Layout, layoutOf, type Selection } from "./layout.ts";

export interface CachedKeys {
  readonly revision: number;
  readonly layout: Layout;
  readonly layers: readonly Layer[];
}

interface CacheOptions {
  readonly path: string;
  readonly namespace: Uint8Array;
  readonly selection: Selection;
  readonly endpoints: readonly string[];
  /** Resolves when a failed write should be repeated, and at once after the settings were closed. */
  readonly pause: () => Promise<void>;
  readonly signal: AbortSignal;
}

export function warnOfCache(text: string): void {
  process.emitWarning(text, { code: "QUORATE_SETTINGS_CACHE" });
}

/** Names are always text in valid settings, but an overridden value need not be. */
function encodeKey({ name, value, type }: StoredKey): object {
  const text = textOf(value);
  if (text !== undefined) return { name: textOf(name), value: text, type };
  return { name: textOf(name), valueBase64: Buffer.from(value).toString("base64") };
}

const jsonOfKey = memoized((key: StoredKey): string => JSON.stringify(encodeKey(key)));

function decodeKey(prefix: string, cached: CachedKey): StoredKey {
  const names = { key: Buffer.from(prefix + cached.name), name: Buffer.from(cached.name) };
  if ("value" in cached) return { ...names, value: Buffer.from(cached.value), type: cached.type };
  return { ...names, value: Buffer.from(cached.valueBase64, "base64") };
}

export class SettingsCache {
  /** The path, safe to print. */
  readonly name: string;
  readonly #path: string;
  readonly #options: CacheOptions;
  /** The fields that say whose keys the file has. */
  readonly #owner: object;
  /** Keys that wait for a write. Only the newest matter. */
  #unwritten: CachedKeys | undefined;
  #writes = Promise.resolve();
  #failure: string | undefined;
  #isRetryDue = false;

  constructor(options: CacheOptions) {
    const { path, namespace, selection } = options;
    this.#options = options;
    // The program may change its working directory later.
    this.#path = resolve(path);
    this.name = escapeForTerminal(this.#path);
    const namespaceBase64 = Buffer.from(namespace).toString("base64");
    const { sources, environment } = selection;
    this.#owner = { namespaceBase64, prefixes: sources.map(({ key }) => key), environment };
  }

  /** Resolves when the newest keys are written, or have caused a warning. It repeats a failed write. */
  flush(): Promise<void> {
    this.#writes = this.#writes.then(() => this.#writeNewest());
    return this.#writes;
  }

  /** @throws Error with the reason why the file cannot be used. It quotes no value. */
  async read(): Promise<CachedKeys & { readonly ageMs: number }> {
    const stats = await stat(this.#path);
    if (!stats.isFile()) throw new Error("it is not a regular file");
    const fields = parseCache(await readFile(this.#path));
    if ("problem" in fields) throw new Error(fields.problem);
    const { namespaceBase64, prefixes, environment, definition, revision, layers } = fields;
    if (JSON.stringify({ namespaceBase64, prefixes, environment }) !== JSON.stringify(this.#owner))
      throw new Error("it belongs to other prefixes, another environment or another namespace");
    const bytes = definition === undefined ? undefined : Buffer.from(definition);
    const layout = layoutOf(this.#options.selection, bytes);
    const decoded = layout.sources.map((source, index) => {
      const keys = layers[index];
      if (keys === undefined) throw new Error("it is damaged");
      return keys.map((key) => decodeKey(source.key, key));
    });
    const { endpoints } = fields;
    // All endpoints of a cluster may change, so this is no reason to refuse the file.
    if (
      endpoints !== undefined &&
      !this.#options.endpoints.some((each) => endpoints.includes(each))
    )
      warnOfCache(
        `the cache ${this.name} may be from another cluster: it was written for ${escapeForTerminal(endpoints.join(", "))}`,
      );
    const ageMs = Math.max(0, Date.now() - stats.mtimeMs);
    return { revision, layout, layers: layersOf(layout, decoded), ageMs };
  }

  /** Writes in the background, so that a slow disk does not delay the settings. */
  save(keys: CachedKeys): void {
    const isQueued = this.#unwritten !== undefined && this.#failure === undefined;
    this.#unwritten = keys;
    if (!isQueued) void this.flush();
  }

  async #writeNewest(): Promise<void> {
    const keys = this.#unwritten;
    if (keys === undefined) return;
    this.#unwritten = undefined;
    try {
      const { endpoints } = this.#options;
      const layers = keys.layers.map((layer) => `[${layer.map((key) => jsonOfKey(key)).join()}]`);
      const { revision, layout } = keys;
      const definition = layout.application && textOf(layout.application.bytes);
      const fields = {
        version: cacheVersion,
        ...this.#owner,
        endpoints,
        definition,
        revision,
      };
      await this.#replace(`${JSON.stringify(fields).slice(0, -1)},"layers":[${layers.join()}]}`);
      this.#failure = undefined;
    } catch (error) {
      const failure = (error as NodeJS.ErrnoException).code ?? errorText(error);
      if (failure !== this.#failure)
        warnOfCache(`cannot write the cache ${this.name}: ${escapeForTerminal(errorText(error))}`);
      this.#failure = failure;
      this.#unwritten ??= keys;
      if (!this.#isRetryDue) void this.#retryLater();
    }
  }

  async #retryLater(): Promise<void> {
    this.#isRetryDue = true;
    await this.#options.pause();
    this.#isRetryDue = false;
    if (!this.#options.signal.aborted) await this.flush();
  }

  /**
   * The new file is synced before the rename, so the path has a complete file even after a loss of power.
   * Its name is random, because several processes may share the cache.
   */
  async #replace(text: string): Promise<void> {
    const old = await stat(this.#path).catch(() => undefined);
    // A rename would replace a device, such as /dev/null.
    if (old?.isFile() === false) throw new Error("it is not a regular file");
    await mkdir(dirname(this.#path), { recursive: true, mode: 0o700 });
    const candidate = `${this.#path}.${randomBytes(6).toString("hex")}.tmp`;
    const file = await open(candidate, "wx", 0o600);
    try {
      await file.writeFile(text);
      await file.sync();
      await rename(candidate, this.#path);
    } catch (error) {
      await rm(candidate, { force: true });
      throw error;
    } finally {
      await file.close();
    }
  }
}
