// A machine's part in canaries. It delivers the stored keys whenever it has not delivered a canary.
import { equalBytes, OperationError } from "../../base/index.ts";
import { escapeBytes } from "../../io/text/index.ts";
import {
  canaryKeyOf,
  digestOfChanges,
  type EnvironmentName,
  isPicked,
  type KeyChanges,
  type Layer,
  memoized,
  nameOfCanary,
  type Patch,
  patchedKeys,
  reachOfPatch,
  readsPatch,
  requestKeyOf,
  slotOf,
  targetOf,
} from "../../settings/index.ts";
import type { Target } from "../keys.ts";
import { CanaryFailures } from "./canary-failures.ts";
import type { CanaryFinding } from "./canary-progress.ts";
import type { ReportClient } from "./client.ts";
import type { RenderHost } from "./keep-current.ts";
import { layersOf } from "./layout.ts";
import type { DeliveryProgress } from "./progress.ts";
import { type CanaryReadOptions, type FoundCanary, readCanary } from "./read-canary.ts";
import { followWatch, readFailureOf } from "./read-layers.ts";
import type { Accepted, Receiver, SettingsRead } from "./receiver.ts";
import { pollMs, type RenderFailure } from "./schedule.ts";

interface MemberOptions {
  readonly etcd: ReportClient;
  readonly name: string;
  readonly environment: EnvironmentName | undefined;
  readonly group: string | undefined;
  /** Gets the start and the end of each canary. */
  readonly log: (message: string) => void;
  /** Gets the reason why the machine does not take a canary that it should. */
  readonly warn: (message: string) => void;
}

/** One start of a canary. */
interface Started {
  readonly name: string;
  readonly patch: KeyChanges;
}

const patchedLayersOf = memoized(({ layout, keys }: SettingsRead, patch: Patch) =>
  layersOf(
    layout,
    layout.sources.map((source, at) => patchedKeys(source, keys[at]!, patch)),
  ),
);

export class CanaryMember {
  readonly group: string | undefined;
  readonly failures = new CanaryFailures();
  readonly #options: MemberOptions;
  readonly #slot: string;
  /** The ID of the request whose changes are watched. */
  #watchedId: Uint8Array | undefined;
  #watches = new AbortController();
  #lastMessage: string | undefined;
  /** How much of the last canary has reached the program. */
  #reach: { readonly layers: readonly Layer[]; readonly state: string } | undefined;

  /** The canary that the destination has accepted, until the next delivery. */
  #accepted: Started | undefined;

  private constructor(options: MemberOptions, slot: string) {
    this.group = options.group;
    this.#options = options;
    this.#slot = slot;
  }

  /** Returns undefined for a machine with neither an environment nor a group. */
  static of(options: MemberOptions): CanaryMember | undefined {
    const slot = slotOf(options);
    return slot === undefined ? undefined : new CanaryMember(options, slot);
  }

  async read(options: CanaryReadOptions): Promise<FoundCanary> {
    const canary = await readCanary(this.#options.etcd, this.#slot, {
      ...options,
      isWanted: (pointer) => isPicked(pointer, this.#options),
    });
    this.#watchRequest(canary.kind === "denied" ? undefined : canary.pointer?.id);
    return canary;
  }

  /** Returns undefined if there is no canary or it was refused. The caller must then deliver the stored keys. */
  async deliver(
    read: SettingsRead,
    receiver: Receiver,
    progress: DeliveryProgress,
  ): Promise<Accepted | undefined> {
    const { log, warn } = this.#options;
    const { revision, version, canary = { kind: "none" } } = read;
    const { reading } = receiver;
    this.#accepted = undefined;
    const findingOf = (state: string): CanaryFinding => ({
      revision: canary.pointer?.revision ?? 0,
      state,
    });
    if (canary.kind !== "active" || !readsPatch(reading, canary.patch)) {
      progress.canaryIsNotTaken(findingOf(canary.kind === "active" ? "unaffected" : canary.kind));
      this.#explainAbsence(canary);
      return undefined;
    }
    const subject = `the canary of the request ${escapeBytes(canary.pointer.id)}`;
    const stored = storedContentOf(read, receiver);
    if (stored instanceof Uint8Array && receiver.admitsCanary?.(canary.pointer, stored) === false) {
      progress.canaryIsNotTaken(findingOf("suspended"));
      this.#say(log, `${subject} waits until the program is healthy with the stored settings`);
      return undefined;
    }
    let layers: readonly Layer[] = [];
    let result: Accepted;
    try {
      layers = patchedLayersOf(read, canary.patch);
      result = await receiver.accept(layers, "canary");
    } catch (error) {
      result = refusalOf(error);
    }
    const started = { name: nameOfCanary(canary.pointer), patch: canary.patch };
    if ("reason" in result) {
      // A canary is held back only because of another machine.
      if (result.outcome !== "held") this.fail(started, result.outcome);
      progress.canaryIsNotTaken(findingOf(result.outcome));
      this.#say(warn, `${subject} is refused: ${result.reason}`);
      return undefined;
    }
    if (result.outcome === "deferred") {
      progress.isDeferred(findingOf("pending"));
      return result;
    }
    this.#accepted = started;
    if (this.#reach?.layers !== layers)
      this.#reach = { layers, state: reachOfPatch(reading, layers, canary.patch).state };
    const taken = findingOf(this.#reach.state);
    // The status's other fields describe the stored keys, so that the approval counts as a change.
    const content = stored instanceof Uint8Array ? stored : Buffer.from(stored.reason);
    progress.fileIsCurrent({ revision, version, reading, content }, taken);
    this.#say(log, `${subject} is in use`);
    return result;
  }

  /** Has the failure stored, also if the canary ends before the cluster responds. */
  fail({ name: canary, patch }: Started, cause: string): void {
    const { name, group } = this.#options;
    this.failures.add(digestOfChanges(patch), { name, group, canary, cause });
  }

  reloadHasFailed(): void {
    if (this.#accepted !== undefined) this.fail(this.#accepted, "reload-failed");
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
    const { etcd } = this.#options;
    signal.addEventListener("abort", () => this.#watches.abort(), { once: true });
    while (!signal.aborted) {
      this.#watches = new AbortController();
      const round = this.#watches.signal;
      const id = this.#watchedId;
      const targets: Target[] =
        id === undefined ? [] : [requestKeyOf(id), { prefix: targetOf(id) }];
      const keepWatching = async (target: Target): Promise<void> => {
        while (!round.aborted) {
          await followWatch(etcd.watch(target, { signal: round }), () => onChange());
          if (!round.aborted) await pause(pollMs, round);
        }
      };
      await Promise.all([canaryKeyOf(this.#slot), ...targets].map(keepWatching));
    }
  }

  #watchRequest(id: Uint8Array | undefined): void {
    const last = this.#watchedId;
    if (id === last || (id !== undefined && last !== undefined && equalBytes(id, last))) return;
    this.#watchedId = id;
    this.#watches.abort();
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

/** A canary can be the fix for stored keys that give no content. */
function storedContentOf(read: SettingsRead, receiver: Receiver): Uint8Array | RenderFailure {
  try {
    return receiver.contentOf(layersOf(read.layout, read.keys));
  } catch (error) {
    return refusalOf(error);
  }
}

function refusalOf(error: unknown): RenderFailure {
  if (!(error instanceof OperationError)) throw error;
  return readFailureOf(error, []);
}
