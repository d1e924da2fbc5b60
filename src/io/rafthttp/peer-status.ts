// Tracks whether a peer is active: from its first success to its next failure (peer_status.go).
import { enumName, type Id64, id64Hex } from "../../base/index.ts";
import { type Message, MessageType } from "../../core/raft/index.ts";
import type { PeerCounters } from "./counters.ts";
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

  logDropped(words: string, message: Message, remote: Id64): void {
    this.#context.options.log.warn(words, {
      "message-type": enumName(MessageType, message.type),
      "local-member-id": this.#context.localHex,
      from: id64Hex(message.from),
      "remote-peer-id": id64Hex(remote),
      "remote-peer-active": this.isActive,
    });
  }
}
