// Reads a machine's definition, keys and canary at one revision, and hands them to their receiver.
import { OperationError } from "../../base/index.ts";
import { definitionKeyOf, type Source } from "../../settings/index.ts";
import type { Kv } from "../kv.ts";
import type { CanaryMember } from "./canary-member.ts";
import { isCompacted } from "./client.ts";
import { layersOf, type Layout, layoutOf, type Selection } from "./layout.ts";
import type { DeliveryProgress } from "./progress.ts";
import { readKeys, type StoredRead } from "./read-layers.ts";
import type { Receiver, SettingsRead } from "./receiver.ts";
import { pollMs, type RenderResult } from "./schedule.ts";

/** How often a read is tried if compactions keep overtaking it. */
const attemptsMax = 5;

export class SettingsReader {
  readonly canary: CanaryMember | undefined;
  readonly #etcd: Kv;
  readonly #selection: Selection;
  readonly #definition: Source | undefined;
  /** The sources of the last valid definition. */
  #sources: readonly Source[];

  constructor(etcd: Kv, selection: Selection, canary?: CanaryMember) {
    const { environment, sources } = selection;
    this.#etcd = etcd;
    this.#selection = selection;
    this.canary = canary;
    this.#definition = environment && {
      kind: "key",
      key: definitionKeyOf(environment.app),
      isOptional: true,
    };
    this.#sources = environment === undefined ? sources : [];
  }

  /** What must be watched. It changes with the definition. */
  get watched(): readonly Source[] {
    return this.#definition === undefined ? this.#sources : [this.#definition, ...this.#sources];
  }

  async read(signal?: AbortSignal): Promise<SettingsRead> {
    for (let attempt = 1; ; attempt++) {
      try {
        const read = await this.#readStored(signal);
        return { ...read, canary: await this.canary?.read({ revision: read.revision, signal }) };
      } catch (error) {
        if (!isCompacted(error) || attempt === attemptsMax) throw error;
      }
    }
  }

  /** Delivers the canary if there is one and the receiver accepts it, and otherwise the stored keys. */
  async deliver(
    read: SettingsRead,
    receiver: Receiver,
    progress: DeliveryProgress,
  ): Promise<RenderResult> {
    const { revision, version, layout, keys, canary } = read;
    const { reading } = receiver;
    progress.isReading(reading);
    let result = await this.canary?.deliver(read, receiver, progress);
    if (result === undefined) {
      result = await receiver.accept(layersOf(layout, keys), "stored");
      if ("content" in result)
        progress.fileIsCurrent({ revision, version, reading, content: result.content });
    }
    // Only a read tells a machine with a canary that it has lost a permission.
    return canary?.pointer === undefined ? result : { retryMs: pollMs, ...result };
  }

  /** Reads the definition together with the sources that it last had, which are nearly always still right. */
  async #readStored(signal: AbortSignal | undefined): Promise<SettingsRead> {
    if (this.#definition === undefined)
      return { ...(await readKeys(this.#etcd, this.#sources, signal)), layout: this.#selection };
    const definition = this.#definition;
    const readWith = (sources: readonly Source[]): Promise<StoredRead & Pick<Layout, "sources">> =>
      readKeys(this.#etcd, [definition, ...sources], signal).then((read) => ({ ...read, sources }));
    let read = await readWith(this.#sources).catch((error: unknown) => {
      // A prefix that is refused may no longer be in the definition.
      if (error instanceof OperationError && this.#sources.length > 0) return readWith([]);
      throw error;
    });
    for (;;) {
      const { revision, keys, version, sources } = read;
      const layout = layoutOf(this.#selection, keys[0]![0]?.value);
      this.#sources = layout.sources;
      if (JSON.stringify(layout.sources) === JSON.stringify(sources)) {
        const keyCounts = version.keyCounts.slice(1);
        return { revision, keys: keys.slice(1), version: { ...version, keyCounts }, layout };
      }
      read = await readWith(layout.sources);
    }
  }
}
