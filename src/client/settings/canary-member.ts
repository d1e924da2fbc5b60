// A machine's part in the canaries of its group. `render` and `settings` both read through it, and deliver
// the stored keys whenever it has not delivered a canary.
import { equalBytes, OperationError } from "../../base/index.ts";
import { escapeBytes } from "../../io/text/index.ts";
import {
  canaryKeyOf,
  type CanaryReport,
  type Layer,
  patchedKeys,
  reachOfPatch,
  readsPatch,
  type Renderer,
  requestKeyOf,
  type Source,
  targetOf,
} from "../../settings/index.ts";
import type { Target } from "../keys.ts";
import type { Kv } from "../kv.ts";
import { isCompacted } from "./client.ts";
import type { RenderHost } from "./keep-current.ts";
import type { DeliveryProgress } from "./progress.ts";
import { type FoundCanary, readCanary } from "./read-canary.ts";
import { layersOf, readFailureOf, readKeys, type StoredRead, watchTarget } from "./read-layers.ts";
import { pollMs, type RenderFailure, type RenderResult } from "./schedule.ts";

/** How often a read is tried if compactions keep overtaking it. */
const attemptsMax = 5;

export interface CanaryRead extends StoredRead {
  readonly canary?: FoundCanary | undefined;
}

/** How a destination takes a canary. Both functions may throw an OperationError for invalid settings. */
export interface CanaryReceiver {
  /** Returns the content that these layers would give, and delivers nothing. */
  readonly contentOf: (layers: readonly Layer[]) => Uint8Array;
  /** Delivers the patched layers, or fails and keeps what it had. */
  readonly accept: (layers: readonly Layer[]) => Promise<RenderResult>;
}

interface MemberOptions {
  readonly etcd: Kv;
  readonly group: string;
  readonly sources: readonly Source[];
  readonly renderer: Renderer;
  /** Gets the start and the end of each canary. */
  readonly log: (message: string) => void;
  /** Gets the reason why the machine does not take a canary that it should. */
  readonly warn: (message: string) => void;
}

export class CanaryMember {
  readonly group: string;
  readonly #options: MemberOptions;
  /** The ID of the request whose changes are watched. */
  #watchedId: Uint8Array | undefined;
  #watches = new AbortController();
  #lastMessage: string | undefined;

  constructor(options: MemberOptions) {
    this.group = options.group;
    this.#options = options;
  }

  /** Reads the sources, the pointer and the request at one revision. */
  async read(signal: AbortSignal): Promise<CanaryRead> {
    const { etcd, group, sources } = this.#options;
    for (let attempt = 1; ; attempt++) {
      const read = await readKeys(etcd, sources, signal);
      try {
        const canary = await readCanary(etcd, group, { revision: read.revision, signal });
        this.#watchRequest(canary.kind === "denied" ? undefined : canary.pointer?.id);
        return { ...read, canary };
      } catch (error) {
        if (!isCompacted(error) || attempt === attemptsMax) throw error;
      }
    }
  }

  /** Returns undefined if there is no canary or it was refused. The caller must then deliver the stored keys. */
  async deliver(
    read: CanaryRead,
    receiver: CanaryReceiver,
    progress: DeliveryProgress,
  ): Promise<RenderResult | undefined> {
    const { group, sources, renderer, log, warn } = this.#options;
    const { revision, version, canary = { kind: "none" } } = read;
    const reportOf = (state: string): CanaryReport => ({
      group,
      revision: canary.pointer?.revision ?? 0,
      state,
    });
    if (canary.kind !== "active" || !readsPatch(renderer, canary.patch)) {
      progress.canaryIsNotTaken(reportOf(canary.kind === "active" ? "unaffected" : canary.kind));
      this.#explainAbsence(canary);
      return undefined;
    }
    const subject = `the canary of the request ${escapeBytes(canary.pointer.id)}`;
    const keys = sources.map((source, at) => patchedKeys(source, read.keys[at]!, canary.patch));
    let layers: Layer[] = [];
    let result: RenderResult;
    try {
      layers = layersOf(sources, keys);
      result = await receiver.accept(layers);
    } catch (error) {
      result = refusalOf(error);
    }
    if ("reason" in result) {
      progress.canaryIsNotTaken(reportOf(result.outcome));
      this.#say(warn, `${subject} is refused: ${result.reason}`);
      return undefined;
    }
    const taken = reportOf(reachOfPatch(renderer, layers, canary.patch));
    // The report's other fields describe the stored keys, so that the approval counts as a change.
    const content = this.#storedContent(read, receiver);
    progress.fileIsCurrent({ revision, version, content }, taken);
    this.#say(log, `${subject} is in use`);
    return result;
  }

  /**
   * Calls `onChange` when the pointer, its request or a key of that request's target changes. It runs until
   * the signal aborts. A refused watch is not an error, because the next read reports the permission.
   */
  async watch(
    onChange: () => void,
    pause: RenderHost["pause"],
    signal: AbortSignal,
  ): Promise<void> {
    const { etcd, group } = this.#options;
    signal.addEventListener("abort", () => this.#watches.abort(), { once: true });
    while (!signal.aborted) {
      this.#watches = new AbortController();
      const round = this.#watches.signal;
      const id = this.#watchedId;
      const targets: Target[] =
        id === undefined ? [] : [requestKeyOf(id), { prefix: targetOf(id) }];
      const keepWatching = async (target: Target): Promise<void> => {
        while (!round.aborted) {
          await watchTarget(etcd, target, () => onChange(), round);
          if (!round.aborted) await pause(pollMs, round);
        }
      };
      await Promise.all([canaryKeyOf(group), ...targets].map(keepWatching));
    }
  }

  #watchRequest(id: Uint8Array | undefined): void {
    const last = this.#watchedId;
    if (id === last || (id !== undefined && last !== undefined && equalBytes(id, last))) return;
    this.#watchedId = id;
    this.#watches.abort();
  }

  /** A canary can be the fix for stored keys that give no content. */
  #storedContent(read: CanaryRead, receiver: CanaryReceiver): Uint8Array {
    try {
      return receiver.contentOf(layersOf(this.#options.sources, read.keys));
    } catch (error) {
      return Buffer.from(refusalOf(error).reason);
    }
  }

  #explainAbsence(canary: FoundCanary): void {
    const { log, warn } = this.#options;
    if (canary.kind === "suspended") this.#say(log, `the canary is suspended: ${canary.reason}`);
    else if ("reason" in canary) this.#say(warn, `cannot take part in a canary: ${canary.reason}`);
    else if (this.#lastMessage !== undefined)
      this.#say(log, "there is no canary for these keys now");
  }

  #say(write: (message: string) => void, message: string): void {
    if (message !== this.#lastMessage) write(message);
    this.#lastMessage = message;
  }
}

function refusalOf(error: unknown): RenderFailure {
  if (!(error instanceof OperationError)) throw error;
  return readFailureOf(error, []);
}
