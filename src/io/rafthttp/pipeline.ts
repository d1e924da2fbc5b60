// Sends messages as POST requests when there is no stream, four at a time (pipeline.go). An unresponsive
// peer gets one at a time, so that dead connections do not pile up in a proxy or firewall.
import { BoundedQueue, type Id64, id64Hex } from "../../base/index.ts";
import { encodeMessage } from "../../core/proto/index.ts";
import { type Message, MessageType } from "../../core/raft/index.ts";
import type { PeerCall } from "../http/index.ts";
import type { PeerCounters } from "./counters.ts";
import { exchange } from "./peer-asker.ts";
import type { PeerStatus } from "./peer-status.ts";
import type { TransportContext } from "./ports.ts";
import {
  answerBytesMax,
  MemberRemovedError,
  postFailure,
  postHeaders,
  raftPath,
} from "./requests.ts";
import type { UrlPicker } from "./url-picker.ts";

const pipelineConnections = 4;
const pipelineQueueMax = 64;

export class Pipeline {
  readonly #context: TransportContext;
  readonly #hex: string;
  readonly #picker: UrlPicker;
  readonly #status: PeerStatus;
  readonly #counters: PeerCounters;
  readonly #queue = new BoundedQueue<Message>(pipelineQueueMax);
  readonly #calls = new Set<PeerCall>();
  #isStopped = false;

  constructor(context: TransportContext, peer: Id64, picker: UrlPicker, status: PeerStatus) {
    this.#context = context;
    this.#hex = id64Hex(peer);
    this.#picker = picker;
    this.#status = status;
    this.#counters = context.counters.of(this.#hex);
    context.options.log.info("started HTTP pipelining with remote peer", this.#fields());
  }

  /** Sends or queues the message. Returns false if the queue is full. */
  offer(message: Message): boolean {
    if (this.#isStopped) return true;
    // Send the queued messages first, since the peer may have recovered meanwhile.
    this.#next();
    if (this.#isBusy()) return this.#queue.offer(message);
    this.#post(message);
    return true;
  }

  stop(): void {
    this.#isStopped = true;
    this.#queue.drain();
    for (const call of this.#calls) call.abort();
    this.#calls.clear();
    this.#context.options.log.info("stopped HTTP pipelining with remote peer", this.#fields());
  }

  #post(message: Message): void {
    const base = this.#picker.pick();
    const url = base + raftPath;
    const body = encodeMessage(message);
    const headers = postHeaders(this.#context, "application/protobuf");
    const call = exchange(
      this.#context.options,
      { method: "POST", url, headers, connection: "pooled", body },
      { timeoutMs: this.#context.limits.postTimeoutMs, answerBytesMax },
      (answer) => {
        this.#calls.delete(call);
        const failure = postFailure(this.#context, answer, url, this.#hex);
        if (failure === undefined) this.#sent(message, body.length);
        else {
          this.#picker.unreachable(base);
          this.#failed(message, failure);
        }
        this.#next();
      },
    );
    this.#calls.add(call);
  }

  #next(): void {
    while (!this.#isStopped && !this.#isBusy()) {
      const message = this.#queue.take();
      if (message === undefined) return;
      this.#post(message);
    }
  }

  #isBusy(): boolean {
    return this.#calls.size >= (this.#status.isActive ? pipelineConnections : 1);
  }

  #sent(message: Message, bytes: number): void {
    this.#status.activate();
    this.#counters.sentBytes += bytes;
    if (message.type === MessageType.MsgSnap) {
      this.#context.options.raft.reportSnapshot(message.to, "finished");
    }
  }

  #failed(message: Message, error: Error): void {
    const { raft } = this.#context.options;
    this.#status.deactivate("pipeline", "write", error.message);
    this.#counters.sentFailures++;
    raft.reportUnreachable(message.to);
    if (message.type === MessageType.MsgSnap) raft.reportSnapshot(message.to, "failed");
    if (error instanceof MemberRemovedError) raft.localMemberRemoved();
  }

  #fields(): Record<string, string> {
    return { "local-member-id": this.#context.localHex, "remote-peer-id": this.#hex };
  }
}
