// A member that we know only from its requests. We send to it by POST, so that a new member can
// catch up before its addition reaches our log (remote.go).
import { type Id64, id64Hex } from "../../base/index.ts";
import { type Message, MessageType } from "../../core/raft/index.ts";
import { PeerStatus } from "./peer-status.ts";
import type { TransportContext } from "./ports.ts";
import { UrlPicker } from "./url-picker.ts";
import { Pipeline } from "./pipeline.ts";

export class Remote {
  readonly #context: TransportContext;
  readonly #id: Id64;
  readonly #status: PeerStatus;
  readonly #pipeline: Pipeline;

  constructor(context: TransportContext, id: Id64, urls: readonly string[]) {
    this.#context = context;
    this.#id = id;
    this.#status = new PeerStatus(context, id);
    this.#pipeline = new Pipeline(context, id, new UrlPicker(urls), this.#status);
  }

  /** Failures are not reported to raft, which does not track a remote. */
  send(message: Message): void {
    if (this.#pipeline.offer(message)) return;
    const what = this.#status.isActive ? "internal Raft message" : "Raft message";
    this.#status.logDropped(
      `dropped ${what} since sending buffer is full (overloaded network)`,
      message,
      this.#id,
    );
    this.#context.counters.of(id64Hex(message.to)).sentFailures++;
    if (message.type === MessageType.MsgSnap) {
      this.#context.options.raft.reportSnapshot(message.to, "failed");
    }
  }

  stop(): void {
    this.#pipeline.stop();
    this.#status.forget();
  }
}
