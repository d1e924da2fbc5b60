/** A map that drops its least recently used entries when it has too many, or too many bytes. */
export class Lru<Value> {
  readonly #entries = new Map<string, { readonly value: Value; readonly bytes: number }>();
  readonly #limits: LruLimits<Value>;
  #bytes = 0;

  constructor(limits: LruLimits<Value>) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Returns the value without counting that as a use. */
  peek(key: string): Value | undefined {
    return this.#entries.get(key)?.value;
  }

  get(key: string): Value | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    return entry.value;
  }

  /** The key's length counts in addition to `valueBytes`. */
  set(key: string, value: Value, valueBytes = 0): void {
    const { entriesMax, bytesMax, onEvict } = this.#limits;
    this.delete(key);
    const bytes = key.length + valueBytes;
    this.#entries.set(key, { value, bytes });
    this.#bytes += bytes;
    while (this.#entries.size > entriesMax || this.#bytes > bytesMax) {
      const [oldest, entry] = this.#entries.entries().next().value!;
      this.delete(oldest);
      onEvict?.(entry.value);
    }
  }

  delete(key: string): void {
    this.#bytes -= this.#entries.get(key)?.bytes ?? 0;
    this.#entries.delete(key);
  }

  values(): Value[] {
    return Array.from(this.#entries.values(), ({ value }) => value);
  }

  clear(): void {
    this.#entries.clear();
    this.#bytes = 0;
  }
}

interface LruLimits<Value> {
  readonly entriesMax: number;
  readonly bytesMax: number;
  /** Called for an entry that was dropped to make room. */
  readonly onEvict?: (value: Value) => void;
}
