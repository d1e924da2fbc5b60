// The registry of metric families and their readers.
import { assert, Histogram } from "../../base/index.ts";
import type { Family, Reader, Sample } from "./family.ts";
import { familyText } from "./text-format.ts";

const noLabels: readonly string[] = [];

/**
 * The metrics of one process. Readers are called at each scrape. A family without a reader shows zero,
 * or no samples if it has labels.
 */
export class MetricsRegistry {
  /** If set, a scrape waits for it before it reads the samples. It must not reject. */
  prepare: (() => Promise<void>) | undefined;
  readonly #families = new Map<string, { family: Family; read: Reader }>();
  #order: readonly { family: Family; read: Reader }[] | undefined;

  /** Adds families, each once. */
  add(families: readonly Family[]): void {
    for (const family of families) {
      assert(!this.#families.has(family.name), "a metric is added once");
      const empty = new Histogram(family.bounds);
      const zero: readonly Sample[] =
        family.labels.length > 0
          ? []
          : [{ labels: noLabels, value: family.kind === "histogram" ? empty : 0 }];
      this.#families.set(family.name, { family, read: () => zero });
    }
    this.#order = undefined;
  }

  /** Adds a family with the reader of its samples. */
  addSamples(family: Family, read: Reader): void {
    this.add([family]);
    this.feed(family.name, read);
  }

  /** Adds a family without labels, with the function that reads its value. */
  addValue(family: Family, read: () => number | boolean): void {
    this.add([family]);
    this.feedValue(family.name, read);
  }

  /** Sets the reader of a family's samples. A later call replaces it. */
  feed(name: string, read: Reader): void {
    const entry = this.#families.get(name);
    assert(entry !== undefined, "only known metrics are fed");
    entry.read = read;
  }

  /** A number, or the histogram, of a family without labels. */
  feedValue(name: string, read: () => number | boolean | Histogram): void {
    this.feed(name, () => {
      const value = read();
      return [{ labels: noLabels, value: typeof value === "boolean" ? Number(value) : value }];
    });
  }

  text(): string {
    let text = "";
    for (const { family, read } of this.#sorted()) text += familyText(family, read());
    return text;
  }

  #sorted(): readonly { family: Family; read: Reader }[] {
    this.#order ??= [...this.#families.values()].toSorted((a, b) =>
      a.family.name < b.family.name ? -1 : 1,
    );
    return this.#order;
  }
}
