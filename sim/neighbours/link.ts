// A gRPC client's HTTP/2 connection to a simulated member. The member's end is the real connection, with
// its windows. This end obeys flow control, and sends and reads each stream at that stream's own pace.
import { concatBytes } from "../../src/base/index.ts";
import type { CallHost } from "../../src/io/grpc/call-host.ts";
import { GrpcCall } from "../../src/io/grpc/server-call.ts";
import type { ByteAccount } from "../../src/io/byte-account/index.ts";
import type { Clock } from "../../src/io/host/index.ts";
import { frameFlag, frameType, setting } from "../../src/io/http2/frame.ts";
import { HpackDecoder } from "../../src/io/http2/hpack/decoder.ts";
import {
  type Frame,
  frame,
  readFrames,
  settingsAck,
  TestClient,
  uint32,
} from "../../src/io/http2/http2.fixture.ts";
import { defaultConnectionOptions, Http2Connection } from "../../src/io/http2/index.ts";

export interface Served {
  readonly clock: Clock;
  readonly account: ByteAccount;
  readonly host: CallHost;
}

/** How a client sends a request and reads its answers. */
export interface Pace {
  readonly bytesPerTick: number;
  /** It stops for good after this many bytes. */
  readonly bytesMax: number;
}

export const fullSpeed: Pace = { bytesPerTick: Infinity, bytesMax: Infinity };
const tickMs = 100;
const delayMs = 1;
const firstWindowBytes = 65_535;
const frameBytesMax = 16_384;

export class Call {
  readonly path: string;
  readonly pace: Pace;
  unsent: Uint8Array;
  sentBytes = 0;
  receivedBytes = 0;
  /** Received bytes for which it has not given window back. */
  unreadBytes = 0;
  window = 0;
  /** What it may still move in this tick, and in all. */
  allowance: number;
  left: number;
  /** When the last byte of its request left. */
  sentMs: number | undefined;
  /** The gRPC status, or "reset". */
  outcome: number | "reset" | undefined;
  onChange = (): void => {};
  onData: ((bytes: Uint8Array) => void) | undefined;

  constructor(path: string, message: Uint8Array, pace: Pace) {
    this.path = path;
    this.pace = pace;
    this.unsent = concatBytes([Uint8Array.of(0), uint32(message.length), message]);
    this.allowance = pace.bytesPerTick;
    this.left = pace.bytesMax;
  }

  /** Returns how many of these bytes it moves now. */
  move(bytes: number): number {
    const moved = Math.max(0, Math.min(bytes, this.allowance, this.left));
    this.allowance -= moved;
    this.left -= moved;
    return moved;
  }
}

export class Link {
  /** Nothing more passes in either direction, and the member is not told. */
  isFrozen = false;
  readonly #clock: Clock;
  readonly #connection: Http2Connection;
  readonly #client = new TestClient();
  readonly #decoder = new HpackDecoder(1 << 20);
  readonly #calls = new Map<number, Call>();
  #nextId = 1;
  #window = firstWindowBytes;
  #initialWindow = firstWindowBytes;
  #isFlushDue = false;
  #isClosed = false;

  constructor({ clock, account, host }: Served, address: string) {
    this.#clock = clock;
    const wake = (): void => this.#flushLater();
    this.#connection = new Http2Connection(
      {
        account,
        longHeads: { bytes: 0 },
        openStream: (...stream) => new GrpcCall(host, ...stream),
        wake,
      },
      defaultConnectionOptions,
      clock.nowMs(),
    );
    this.#connection.owner = { peer: { address, commonName: undefined } };
    this.#send([this.#client.preface, frame(frameType.windowUpdate, 0, 0, uint32(1 << 24))]);
    this.#tick(0);
  }

  open(method: string, message: Uint8Array, pace = fullSpeed): Call {
    const call = new Call(`/etcdserverpb.${method}`, message, pace);
    const id = this.#nextId;
    this.#nextId += 2;
    call.window = this.#initialWindow;
    this.#calls.set(id, call);
    const head = this.#client.headers(id, false, [
      [":method", "POST"],
      [":scheme", "http"],
      [":path", call.path],
      [":authority", "member"],
      ["content-type", "application/grpc"],
    ]);
    this.#send([head, ...this.#framesOf(id, call)]);
    return call;
  }

  /** The client vanishes, and the member's socket is closed. */
  close(): void {
    this.#isClosed = true;
    this.#connection.close();
  }

  #tick(count: number): void {
    if (this.#isClosed) return;
    if (count % 10 === 0 && !this.#connection.tick(this.#clock.nowMs())) return this.close();
    for (const call of this.#calls.values()) call.allowance = call.pace.bytesPerTick;
    this.#goOn([]);
    this.#clock.after(tickMs, () => this.#tick(count + 1));
  }

  #flushLater(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    this.#clock.later(() => {
      this.#isFlushDue = false;
      if (this.isFrozen || this.#isClosed) return;
      const { sender } = this.#connection;
      sender.pump();
      const frames = readFrames(Buffer.concat(sender.output.take().segments));
      if (sender.hasReady) this.#flushLater();
      this.#clock.after(delayMs, () => this.#goOn(frames.flatMap((one) => this.#receive(one))));
    });
  }

  #send(frames: readonly Uint8Array[]): void {
    if (frames.length === 0 || this.isFrozen) return;
    const bytes = concatBytes(frames);
    this.#clock.after(delayMs, () =>
      this.#connection.receive(bytes, 0, bytes.length, this.#clock.nowMs()),
    );
  }

  /** Sends these frames, and whatever the calls may send now. */
  #goOn(frames: Uint8Array[]): void {
    if (this.isFrozen) return;
    for (const [id, call] of this.#calls) frames.push(...this.#framesOf(id, call));
    this.#send(frames);
    for (const [id, call] of this.#calls) {
      if (call.outcome !== undefined) this.#calls.delete(id);
      call.onChange();
    }
  }

  #framesOf(id: number, call: Call): Uint8Array[] {
    const frames: Uint8Array[] = [];
    if (call.outcome !== undefined) return frames;
    // Only a long request is slow. It is the answers of a short one that are.
    const isLong = call.sentBytes + call.unsent.length > frameBytesMax;
    for (;;) {
      const most = Math.min(call.unsent.length, call.window, this.#window, frameBytesMax);
      const bytes = isLong ? call.move(most) : most;
      if (bytes <= 0) break;
      const isLast = bytes === call.unsent.length;
      const isEnd = isLast && !call.path.endsWith("/Watch");
      frames.push(this.#client.data(id, call.unsent.subarray(0, bytes), isEnd));
      call.unsent = call.unsent.subarray(bytes);
      call.sentBytes += bytes;
      call.window -= bytes;
      this.#window -= bytes;
      if (isLast) call.sentMs = this.#clock.nowMs();
    }
    const read = call.move(call.unreadBytes);
    call.unreadBytes -= read;
    if (read > 0) frames.push(frame(frameType.windowUpdate, 0, id, uint32(read)));
    return frames;
  }

  /** Returns the frames that answer this one. */
  #receive({ type, flags, streamId, payload }: Frame): Uint8Array[] {
    const call = this.#calls.get(streamId);
    if (type === frameType.settings && (flags & frameFlag.ack) === 0) {
      for (let at = 0; at < payload.length; at += 6) {
        if (payload.readUInt16BE(at) !== setting.initialWindowSize) continue;
        const change = payload.readUInt32BE(at + 2) - this.#initialWindow;
        this.#initialWindow += change;
        for (const one of this.#calls.values()) one.window += change;
      }
      // Streams that open later have the new window, so the member must hear of it first.
      this.#send([settingsAck]);
    } else if (type === frameType.ping && (flags & frameFlag.ack) === 0) {
      return [frame(frameType.ping, frameFlag.ack, 0, payload)];
    } else if (type === frameType.windowUpdate) {
      if (streamId === 0) this.#window += payload.readUInt32BE(0);
      else if (call !== undefined) call.window += payload.readUInt32BE(0);
    } else if (type === frameType.headers) {
      const fields = this.#decoder.decode(payload, 0, payload.length);
      const status = fields.find(({ name }) => name === "grpc-status");
      if (call !== undefined && status !== undefined) call.outcome = Number(status.value);
    } else if (type === frameType.rstStream) {
      if (call !== undefined) call.outcome ??= "reset";
    } else if (type === frameType.data && payload.length > 0) {
      call?.onData?.(payload);
      if (call !== undefined) call.receivedBytes += payload.length;
      if (call !== undefined) call.unreadBytes += payload.length;
      return [frame(frameType.windowUpdate, 0, 0, uint32(payload.length))];
    }
    return [];
  }
}
