// Sends the database to a member that is too far behind for log entries (snapshot_sender.go). It is read
// in chunks as the connection accepts them, and is never in memory as a whole.
import { type Id64, id64Hex, humanSize } from "../../../base/index.ts";
import { type Message, snapshotIndex } from "../../../core/raft/index.ts";
import type { Cancel } from "../../host/index.ts";
import type { PeerCall } from "../../http/index.ts";
import { appendMessage } from "../codec/message-codec.ts";
import { FrameBuffer } from "../codec/frame-buffer.ts";
import type { PeerCounters } from "../counters.ts";
import { exchange } from "../peer-asker.ts";
import type { PeerStatus } from "../peer-status.ts";
import type { TransportContext } from "../ports.ts";
import {
  answerBytesMax,
  MemberRemovedError,
  postFailure,
  postHeaders,
  snapshotPath,
} from "../requests.ts";
import { stallTimer } from "../stall-timer.ts";
import type { UrlPicker } from "../url-picker.ts";

/** A database as it was at one moment, held open by a read transaction or a copy. */
export interface SnapshotSource {
  /** In bytes. */
  readonly size: number;
  /** Fills target[targetStart, +length) from `position`; returns the bytes read. Throws. */
  readInto(target: Uint8Array, targetStart: number, length: number, position: number): number;
  /** Returns true if the next bytes are still on the disk. `done` is called when they are loaded. */
  prefetch?(done: () => void): boolean;
  /** Returns how long to wait before reading the next chunk, to leave time for other work. */
  pauseMs?(): number;
  /** Releases the source. Called once, with the error if sending failed. */
  close(error: Error | undefined): void;
}

/** A MsgSnap and the database to send after it. Both must be at the same Raft index. */
export interface OutgoingSnapshot {
  readonly message: Message;
  readonly source: SnapshotSource;
}

/** The size of one read. It exceeds a socket's buffer, so back-pressure paces each chunk. */
const pieceBytes = 256 * 1024;
const progressIntervalMs = 10_000;

/**
 * When a stream reconnects, older connections to that peer may be dead too, so a transfer that then
 * stalls for this long is aborted. If everything has been sent, the receiver gets extra time to
 * sync the file, at the rate of `syncedBytesPerMs`.
 */
const standstillMs = 2_000;
const syncedBytesPerMs = 20_000;

class StandstillError extends Error {
  override readonly name = "StandstillError";

  constructor() {
    super("the transfer has made no progress since the member reconnected");
  }
}

export class SnapshotSender {
  readonly #context: TransportContext;
  readonly #peer: Id64;
  readonly #picker: UrlPicker;
  readonly #status: PeerStatus;
  readonly #sendings = new Set<Sending>();

  constructor(context: TransportContext, peer: Id64, picker: UrlPicker, status: PeerStatus) {
    this.#context = context;
    this.#peer = peer;
    this.#picker = picker;
    this.#status = status;
    status.onStream = () => {
      for (const sending of this.#sendings) sending.onReconnected();
    };
  }

  /** Starts the transfer, and reports its outcome to raft. Several transfers may run at once. */
  send(snapshot: OutgoingSnapshot): void {
    const { options, counters } = this.#context;
    const { log, raft, clock } = options;
    const hex = id64Hex(this.#peer);
    const own = counters.of(hex);
    const base = this.#picker.pick();
    const startMs = clock.nowMs();
    const sending = new Sending(this.#context, snapshot, base + snapshotPath, hex, (error) => {
      this.#sendings.delete(sending);
      own.snapshotsBeingSent--;
      if (error !== undefined) {
        log.warn("failed to send database snapshot", { ...sending.fields, error });
        this.#picker.unreachable(base);
        this.#failed(own, error);
        return;
      }
      this.#status.activate();
      raft.reportSnapshot(this.#peer, "finished");
      log.info("sent database snapshot", sending.fields);
      own.sentBytes += sending.size;
      own.snapshotsSent++;
      options.observer?.snapshotSent?.(this.#peer, (clock.nowMs() - startMs) / 1_000);
    });
    this.#sendings.add(sending);
    own.snapshotsBeingSent++;
    log.info("sending database snapshot", sending.fields);
    sending.start();
  }

  stop(): void {
    for (const sending of this.#sendings) sending.fail(new Error("stopped"));
  }

  #failed(counters: PeerCounters, error: Error): void {
    const { raft } = this.#context.options;
    if (error instanceof MemberRemovedError) raft.localMemberRemoved();
    // A stalled connection does not mean that the peer is down.
    if (!(error instanceof StandstillError)) {
      this.#status.deactivate("sendMsgSnap", "post", error.message);
      raft.reportUnreachable(this.#peer);
    }
    raft.reportSnapshot(this.#peer, "failed");
    counters.sentFailures++;
    counters.snapshotSendFailures++;
  }
}

/** One outgoing snapshot. */
class Sending {
  readonly size: number;
  readonly fields: Record<string, unknown>;
  readonly #context: TransportContext;
  readonly #snapshot: OutgoingSnapshot;
  readonly #url: string;
  readonly #hex: string;
  readonly #done: (error: Error | undefined) => void;
  readonly #envelope: Uint8Array[];
  #call: PeerCall | undefined;
  #startMs = 0;
  /** Bytes of the database handed to the connection. */
  #sent = 0;
  #progressMs = 0;
  #isOver = false;
  #awaitsDrain = false;
  /** When the connection last made progress, or was given the last chunk. */
  #movedMs = 0;
  #isWhole = false;
  #cancelStallTimer: Cancel | undefined;
  #buffer: Uint8Array | undefined;
  #cancelStall: Cancel = () => {};
  #cancelPace: Cancel = () => {};
  /** True once the pause before the next chunk has been taken. */
  #hasPaused = false;

  constructor(
    context: TransportContext,
    snapshot: OutgoingSnapshot,
    url: string,
    hex: string,
    done: (error: Error | undefined) => void,
  ) {
    this.#context = context;
    this.#snapshot = snapshot;
    this.#url = url;
    this.#hex = hex;
    this.#done = done;
    const frames = new FrameBuffer();
    appendMessage(snapshot.message, frames);
    this.size = frames.size + snapshot.source.size;
    this.#envelope = frames.take();
    this.fields = {
      "snapshot-index": snapshotIndex(snapshot.message.snapshot!),
      "remote-peer-id": hex,
      bytes: this.size,
      size: humanSize(this.size),
    };
  }

  start(): void {
    const { clock } = this.#context.options;
    this.#startMs = clock.nowMs();
    this.#progressMs = this.#startMs;
    const headers = postHeaders(this.#context, "application/octet-stream");
    this.#call = exchange(
      this.#context.options,
      // A snapshot often follows an outage, after which an idle connection may be dead.
      { method: "POST", url: this.#url, headers, connection: "own", body: this.size },
      // The transfer has no total timeout. Stalls are detected below.
      { timeoutMs: Infinity, answerBytesMax },
      (answer) => {
        this.#end(postFailure(this.#context, answer, this.#url, this.#hex));
      },
      () => this.#drained(),
    );
    let isWritable = true;
    for (const piece of this.#envelope) isWritable = this.#call.write(piece);
    this.#sentPiece(isWritable);
  }

  fail(error: Error): void {
    this.#call?.abort();
    this.#end(error);
  }

  /**
   * Called when a stream to the member has reconnected. Aborts the transfer unless it makes
   * progress soon, because waiting for the full timeout would delay the member's recovery.
   */
  onReconnected(): void {
    this.#cancelStallTimer?.();
    const { clock } = this.#context.options;
    const backMs = clock.nowMs();
    const timeoutMs = standstillMs + (this.#isWhole ? this.size / syncedBytesPerMs : 0);
    this.#cancelStallTimer = clock.after(timeoutMs, () => {
      if (this.#movedMs > backMs || (!this.#awaitsDrain && !this.#isWhole)) return;
      this.fail(new StandstillError());
    });
  }

  /** Sends one chunk and schedules the next, so that other work runs between them. */
  #next(): void {
    if (this.#isOver) return;
    const { source } = this.#snapshot;
    const pauseMs = this.#hasPaused ? 0 : (source.pauseMs?.() ?? 0);
    if (pauseMs > 0) {
      this.#hasPaused = true;
      this.#cancelPace = this.#context.options.clock.after(pauseMs, () => this.#next());
      return;
    }
    if (source.prefetch?.(() => this.#next()) === true) return;
    this.#hasPaused = false;
    const length = Math.min(pieceBytes, source.size - this.#sent);
    if (length === 0) {
      this.#isWhole = true;
      this.#movedMs = this.#context.options.clock.nowMs();
      this.#stallAfter(this.#context.limits.snapshotAnswerMs);
      this.#call!.end();
      return;
    }
    this.#buffer ??= new Uint8Array(pieceBytes);
    const piece = this.#buffer.subarray(0, length);
    try {
      if (source.readInto(piece, 0, length, this.#sent) !== length) throw new Error("short read");
    } catch (error) {
      this.fail(error as Error);
      return;
    }
    this.#sent += length;
    this.#reportProgress();
    this.#sentPiece(this.#call!.write(piece));
  }

  #sentPiece(isWritable: boolean): void {
    this.#awaitsDrain = !isWritable;
    // Without back-pressure no event says when the piece has left, so its buffer cannot be reused.
    if (isWritable) this.#buffer = undefined;
    if (isWritable) this.#context.options.clock.later(() => this.#next());
    else this.#stallAfter(this.#context.limits.snapshotStallMs);
  }

  #drained(): void {
    if (!this.#awaitsDrain) return;
    this.#awaitsDrain = false;
    this.#movedMs = this.#context.options.clock.nowMs();
    this.#cancelStall();
    // Yield to the event loop, because a fast connection drains before any other work has run.
    this.#context.options.clock.later(() => this.#next());
  }

  #reportProgress(): void {
    const { clock, log } = this.#context.options;
    const nowMs = clock.nowMs();
    if (nowMs - this.#progressMs < progressIntervalMs) return;
    this.#progressMs = nowMs;
    log.info("database snapshot is being sent", {
      ...this.fields,
      "sent-bytes": this.#sent,
      "bytes-per-second": Math.round((this.#sent * 1_000) / (nowMs - this.#startMs)),
    });
  }

  #stallAfter(timeoutMs: number): void {
    const { clock } = this.#context.options;
    this.#cancelStall = stallTimer(clock, {
      timeoutMs,
      connection: this.#call!,
      onProgress: () => (this.#movedMs = clock.nowMs()),
      onStall: () => this.fail(new Error("i/o timeout")),
    });
  }

  #end(error: Error | undefined): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#cancelStall();
    this.#cancelPace();
    this.#cancelStallTimer?.();
    this.#snapshot.source.close(error);
    this.#done(error);
  }
}
