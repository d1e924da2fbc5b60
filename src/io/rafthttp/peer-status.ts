// Tracks whether a peer is active: from its first success to its next failure (peer_status.go).
import { type Id64, id64Hex } from "../../base/index.ts";
import { MessageType } from "../../core/raft/index.ts";
import type { TransportContext } from "./ports.ts";

export class PeerStatus {
  readonly #context: TransportContext;
  readonly #counters: PeerCounters;
  readonly #hex: string;
  #sinceMs: number | undefined;
  /** Called each time a stream is established, even if another is open already. */
  onStream: () => void = () => {};

  constructor(context: TransportContext, id: Id64) {
    this.#context = context;
    this.#hex = id64Hex(id);
    this.#counters = context.counters.of(this.#hex);
  }

  get isActive(): boolean {
    return this.#sinceMs !== undefined;
  }

  /** On the monotonic clock; undefined while inactive. */
  get activeSinceMs(): number | undefined {
    return this.#sinceMs;
  }

  activate(): void {
    if (this.isActive) return;
    this.#context.options.log.info("peer became active", { "peer-id": this.#hex });
    this.#sinceMs = this.#context.options.clock.nowMs();
    this.#counters.active = 1;
  }

  streamOpened(): void {
    this.activate();
    this.onStream();
  }

  deactivate(source: string, action: string, reason: string): void {
    const { log } = this.#context.options;
    const error = `failed to ${action} ${this.#hex} on ${source} (${reason})`;
    if (!this.isActive) {
      log.debug("peer deactivated again", { "peer-id": this.#hex, error });
      return;
    }
    const words = "peer became inactive (message send to peer failed)";
    log.warn(words, { "peer-id": this.#hex, error });
    this.#sinceMs = undefined;
    this.#counters.active = 0;
    this.#counters.disconnected++;
  }

  /** Stops tracking a peer that was removed. */
  forget(): void {
    this.#sinceMs = undefined;
    this.#counters.active = 0;
  }
}

const names = new Map<number, string>(
  Object.entries(MessageType).map(([name, type]) => [type, name]),
);

/** Names message types for the log. */
export const typeName = (type: number): string => names.get(type) ?? String(type);

// The counters behind etcd's transport metrics. They are plain fields, read at each scrape.
/** Counters for one peer. The names in parentheses are etcd's, under `etcd_network_`. */
export class PeerCounters {
  /** Whether it is active now (active_peers). */
  active = 0;
  /** (disconnected_peers_total) */
  disconnected = 0;
  /** (peer_sent_bytes_total) */
  sentBytes = 0;
  /** (peer_received_bytes_total) */
  receivedBytes = 0;
  /** (peer_sent_failures_total) */
  sentFailures = 0;
  /** (peer_received_failures_total) */
  receivedFailures = 0;
  /** (snapshot_send_success, snapshot_send_inflights_total, snapshot_send_failures) */
  snapshotsSent = 0;
  snapshotsBeingSent = 0;
  snapshotSendFailures = 0;
  /** (snapshot_receive_success, snapshot_receive_inflights_total, snapshot_receive_failures) */
  snapshotsReceived = 0;
  snapshotsBeingReceived = 0;
  snapshotReceiveFailures = 0;
}

/** A caller can claim any id, so labels beyond this number share one counter. */
const labelsMax = 1_024;
const otherLabel = "OTHER";

/** Counters by label. A label is a member's hex id, or the address of an unknown caller. */
export class TransportCounters {
  readonly #byLabel = new Map<string, PeerCounters>();

  of(label: string): PeerCounters {
    const known = this.#byLabel.get(label);
    if (known !== undefined) return known;
    if (this.#byLabel.size >= labelsMax && label !== otherLabel) return this.of(otherLabel);
    const counters = new PeerCounters();
    this.#byLabel.set(label, counters);
    return counters;
  }

  entries(): IterableIterator<[string, PeerCounters]> {
    return this.#byLabel.entries();
  }
}
