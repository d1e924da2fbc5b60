// The sending end of a stream (streamWriter in rafthttp's stream.go). The other member dials the
// connection, and messages wait in a bounded queue until it can take them.
import { assert, BoundedQueue, type Id64, id64Hex } from "../../../base/index.ts";
import type { Message } from "../../../core/raft/index.ts";
import type { Cancel } from "../../host/index.ts";
import type { PeerResponse } from "../../http/index.ts";
import { FrameBuffer } from "../codec/frame-buffer.ts";
import { linkHeartbeat, type StreamEncoder } from "../codec/stream-codec.ts";
import type { PeerCounters } from "../counters.ts";
import type { PeerStatus } from "../peer-status.ts";
import type { TransportContext } from "../ports.ts";
import { stallTimer } from "../stall-timer.ts";
import { newEncoder, streamName, type StreamType } from "./stream-type.ts";

const streamQueueMax = 4_096;
/** Frames are flushed to the connection at this size. */
const batchBytes = 256 * 1024;

/** The state of one connection. */
interface Attached {
  readonly response: PeerResponse;
  readonly encoder: StreamEncoder;
  /** Each connection has its own, because a replaced connection may still be sending its last frames. */
  readonly frames: FrameBuffer;
}

export class StreamWriter {
  readonly #context: TransportContext;
  readonly #peer: Id64;
  readonly #type: StreamType;
  readonly #status: PeerStatus;
  readonly #counters: PeerCounters;
  readonly #queue = new BoundedQueue<Message>(streamQueueMax);
  #attached: Attached | undefined;
  /** True while the connection applies back-pressure. */
  #isBlocked = false;
  #cancelHeartbeat: Cancel = () => {};
  #cancelDeadline: Cancel = () => {};
  #isStopped = false;

  constructor(context: TransportContext, peer: Id64, type: StreamType, status: PeerStatus) {
    this.#context = context;
    this.#peer = peer;
    this.#type = type;
    this.#status = status;
    this.#counters = context.counters.of(id64Hex(peer));
    context.options.log.info("started stream writer with remote peer", {
      "local-member-id": context.localHex,
      "remote-peer-id": id64Hex(peer),
    });
  }

  /** Whether there is a connection to write to. */
  get isWorking(): boolean {
    return this.#attached !== undefined;
  }

  /** Queues a message for the next `flush`. Returns false if the queue is full. */
  offer(message: Message): boolean {
    assert(this.isWorking, "messages are offered to streams that are there");
    return this.#queue.offer(message);
  }

  /** Sends queued messages until the connection applies back-pressure. */
  flush(): void {
    while (!this.#isBlocked && this.#queue.size > 0) {
      const { encoder, frames } = this.#beginBatch();
      do encoder.append(this.#queue.take()!, frames);
      while (this.#queue.size > 0 && frames.size < batchBytes);
      this.#write();
    }
  }

  /** Switches to a new connection, whose headers are already sent, and ends the old one. */
  attach(response: PeerResponse): void {
    if (this.#isStopped) {
      response.end();
      return;
    }
    const { log } = this.#context.options;
    if (this.#detach())
      log.warn("closed TCP streaming connection with remote peer", this.#closing());
    this.#attached = { response, encoder: newEncoder(this.#type), frames: new FrameBuffer() };
    response.watch({
      onDrain: () => this.#drained(response),
      onClose: () => this.#closed(response),
    });
    log.info("established TCP streaming connection with remote peer", this.#fields());
    this.#status.streamOpened();
    this.#heartbeatLater();
  }

  stop(): void {
    const { log } = this.#context.options;
    this.#isStopped = true;
    if (this.#detach())
      log.warn("closed TCP streaming connection with remote peer", this.#closing());
    log.info("stopped TCP streaming connection with remote peer", this.#closing());
  }

  #beginBatch(): Attached {
    const attached = this.#attached!;
    if (attached.response.isFlushed?.() === true) attached.frames.reuse();
    return attached;
  }

  #write(): void {
    const { frames } = this.#attached!;
    this.#counters.sentBytes += frames.size;
    let isWritable = true;
    for (const piece of frames.take()) {
      isWritable = this.#attached!.response.write(piece);
    }
    if (isWritable) return;
    this.#isBlocked = true;
    this.#cancelDeadline = stallTimer(this.#context.options.clock, {
      timeoutMs: this.#context.limits.writeTimeoutMs,
      connection: this.#attached!.response,
      onStall: () => this.#lost("write", "i/o timeout"),
    });
  }

  #drained(response: PeerResponse): void {
    if (this.#attached?.response !== response || !this.#isBlocked) return;
    this.#cancelDeadline();
    this.#isBlocked = false;
    this.flush();
  }

  #closed(response: PeerResponse): void {
    if (this.#attached?.response !== response) return;
    this.#lost("write", "connection closed");
  }

  /** Heartbeats are sent even while other messages flow, as etcd's readers expect. */
  #heartbeatLater(): void {
    const { clock } = this.#context.options;
    this.#cancelHeartbeat = clock.after(this.#context.limits.readTimeoutMs / 3, () => {
      if (!this.#isBlocked) {
        const { encoder, frames } = this.#beginBatch();
        encoder.append(linkHeartbeat, frames);
        this.#write();
      }
      if (this.isWorking) this.#heartbeatLater();
    });
  }

  /** Reports the peer as unreachable, because written messages may not have arrived. */
  #lost(action: string, reason: string): void {
    const { log, raft } = this.#context.options;
    this.#status.deactivate(streamName[this.#type], action, reason);
    this.#detach();
    log.warn("lost TCP streaming connection with remote peer", this.#fields());
    this.#counters.sentFailures++;
    raft.reportUnreachable(this.#peer);
  }

  /** Ends the connection. Returns false if there was none. */
  #detach(): boolean {
    const attached = this.#attached;
    if (attached === undefined) return false;
    this.#attached = undefined;
    this.#cancelHeartbeat();
    this.#cancelDeadline();
    // An orderly end would wait behind bytes that the peer is not reading.
    if (this.#isBlocked) attached.response.abort();
    else attached.response.end();
    this.#isBlocked = false;
    if (this.#queue.drain().length > 0) {
      this.#context.options.raft.reportUnreachable(this.#peer);
    }
    return true;
  }

  #closing(): Record<string, string> {
    return {
      "stream-writer-type": streamName[this.#type],
      "remote-peer-id": id64Hex(this.#peer),
    };
  }

  #fields(): Record<string, string> {
    return {
      "stream-writer-type": streamName[this.#type],
      "local-member-id": this.#context.localHex,
      "remote-peer-id": id64Hex(this.#peer),
    };
  }
}
