// Sends to and receives from one other member (peer.go). Appends use the msgapp stream and other messages
// the message stream. Without a stream they use the pipeline. A snapshot has a request of its own.
import { type Id64, id64Hex } from "../../base/index.ts";
import { type Message, MessageType } from "../../core/raft/index.ts";
import type { PeerResponse } from "../http/index.ts";
import type { PeerCounters } from "./counters.ts";
import { PeerStatus } from "./peer-status.ts";
import type { Settled, TransportContext } from "./ports.ts";
import { type OutgoingSnapshot, SnapshotSender } from "./snapshot/snapshot-sender.ts";
import { StreamReader } from "./stream/stream-reader.ts";
import type { StreamType } from "./stream/stream-type.ts";
import { StreamWriter } from "./stream/stream-writer.ts";
import { UrlPicker } from "./url-picker.ts";
import { Pipeline } from "./pipeline.ts";

/** The most messages from one member that may wait for raft. Proposals are counted separately. */
const receiveQueueMax = 4_096;

/**
 * The number of failed dials after which a peer is reported as down. One is not enough: the first
 * dial comes right after the stream is lost, and may hit a proxy that is being reloaded.
 */
const downAfterDials = 2;

export type Channel = StreamType | "pipeline";

export class Peer {
  readonly #context: TransportContext;
  readonly #id: Id64;
  readonly #status: PeerStatus;
  readonly #picker: UrlPicker;
  readonly #counters: PeerCounters;
  readonly #msgAppWriter: StreamWriter;
  readonly #writer: StreamWriter;
  readonly #pipeline: Pipeline;
  readonly #snapshots: SnapshotSender;
  readonly #readers: readonly StreamReader[];
  /** The number of messages that raft has been given and has not yet stepped. */
  #received = 0;
  #proposed = 0;

  constructor(context: TransportContext, id: Id64, urls: readonly string[]) {
    const { log } = context.options;
    log.info("starting remote peer", { "remote-peer-id": id64Hex(id) });
    this.#context = context;
    this.#id = id;
    this.#status = new PeerStatus(context, id);
    this.#picker = new UrlPicker(urls);
    this.#counters = context.counters.of(id64Hex(id));
    this.#pipeline = new Pipeline(context, id, this.#picker, this.#status);
    this.#msgAppWriter = new StreamWriter(context, id, "msgapp", this.#status);
    this.#writer = new StreamWriter(context, id, "message", this.#status);
    this.#snapshots = new SnapshotSender(context, id, this.#picker, this.#status);
    this.#readers = (["msgapp", "message"] as const).map(
      (type) =>
        new StreamReader({
          context,
          peer: id,
          type,
          picker: this.#picker,
          status: this.#status,
          receive: (message) => this.#receive(message),
          dialFailed: (count) => {
            if (type === "message") this.#dialFailed(count);
          },
        }),
    );
    for (const reader of this.#readers) reader.start();
    log.info("started remote peer", { "remote-peer-id": id64Hex(id) });
  }

  /** When the peer became active, on the monotonic clock; undefined while it is inactive. */
  get activeSinceMs(): number | undefined {
    return this.#status.activeSinceMs;
  }

  /** Queues the message for `flush`. If the queue is full, drops it and reports that to raft. */
  send(message: Message): void {
    if (this.#pick(message)) return;
    const { raft } = this.#context.options;
    raft.reportUnreachable(message.to);
    if (message.type === MessageType.MsgSnap) raft.reportSnapshot(message.to, "failed");
    this.#status.logDropped(
      "dropped internal Raft message since sending buffer is full",
      message,
      this.#id,
    );
    this.#counters.sentFailures++;
  }

  flush(): void {
    this.#msgAppWriter.flush();
    this.#writer.flush();
  }

  sendSnapshot(snapshot: OutgoingSnapshot): void {
    this.#snapshots.send(snapshot);
  }

  update(urls: readonly string[]): void {
    this.#picker.update(urls);
  }

  /** Attaches a stream connection that the peer has dialled. The response headers are already sent. */
  attach(type: StreamType, response: PeerResponse): void {
    (type === "msgapp" ? this.#msgAppWriter : this.#writer).attach(response);
    if (type === "message") this.#context.options.raft.reportReconnected?.(this.#id);
  }

  stop(): void {
    const { log } = this.#context.options;
    log.info("stopping remote peer", { "remote-peer-id": id64Hex(this.#id) });
    this.#msgAppWriter.stop();
    this.#writer.stop();
    this.#pipeline.stop();
    this.#snapshots.stop();
    for (const reader of this.#readers) reader.stop();
    this.#status.forget();
    log.info("stopped remote peer", { "remote-peer-id": id64Hex(this.#id) });
  }

  /**
   * Chooses the channel for a message type. A snapshot never uses a stream, because it would block
   * others.
   */
  channelOf(type: number): Channel {
    if (type === MessageType.MsgSnap) return "pipeline";
    if (type === MessageType.MsgApp && this.#msgAppWriter.isWorking) return "msgapp";
    return this.#writer.isWorking ? "message" : "pipeline";
  }

  /**
   * Reports the peer as down after repeated dial failures, unless it still reads one of our
   * streams. Such a peer is alive, and can reach us through its pipeline.
   */
  #dialFailed(count: number): void {
    if (count !== downAfterDials || this.#writer.isWorking || this.#msgAppWriter.isWorking) return;
    this.#context.options.raft.reportDown?.(this.#id);
  }

  /** Queues the message on its channel. Returns false if that queue is full. */
  #pick(message: Message): boolean {
    const channel = this.channelOf(message.type);
    if (channel === "pipeline") return this.#pipeline.offer(message);
    return (channel === "msgapp" ? this.#msgAppWriter : this.#writer).offer(message);
  }

  /**
   * Proposals have their own limit. They can pile up without a leader, and must not block the votes that
   * elect one.
   */
  #receive(message: Message): void {
    const { raft } = this.#context.options;
    if (message.type === MessageType.MsgProp) {
      if (this.#proposed >= receiveQueueMax) this.#drop(message);
      else {
        this.#proposed++;
        raft.process(message, this.#proposalSettled);
      }
    } else if (this.#received >= receiveQueueMax) this.#drop(message);
    else {
      this.#received++;
      raft.process(message, this.#messageSettled);
    }
  }

  readonly #messageSettled: Settled = (error) => {
    this.#received--;
    if (error !== undefined) this.#notProcessed(error);
  };

  readonly #proposalSettled: Settled = (error) => {
    this.#proposed--;
    if (error !== undefined) this.#notProcessed(error);
  };

  #notProcessed(error: Error): void {
    this.#context.options.log.warn("failed to process Raft message", { error });
  }

  #drop(message: Message): void {
    const what = this.#status.isActive ? "internal Raft message" : "Raft message";
    const words = `dropped ${what} since receiving buffer is full (overloaded network)`;
    this.#status.logDropped(words, message, message.to);
    this.#counters.receivedFailures++;
  }
}
