// The calls that do not end by themselves, so that a member that stops can end them. Locks and elections
// wait in watches of their own. They leave their queues when those end.
import { errors } from "../../core/errors/index.ts";
import type { MethodHandler, RequestSink, ServerCall } from "../../io/grpc/index.ts";
import type { Clock } from "../../io/host/index.ts";
import { KeepAliveStream } from "./lease/keep-alive.ts";

/** These streams have an end, so a stop gives them as long as it gives a call with one answer. */
const finitePaths = ["/etcdserverpb.Maintenance/Snapshot", "/etcdserverpb.KV/RangeStream"];
/** A stream that has just opened gets this long to bring its request, such as a single renewal. */
const lingerMs = 50;
const sweepSizeMin = 64;

export class OpenCalls {
  readonly #clock: Clock;
  /**
   * Streams that have ended stay here until the list has doubled in length. A Map's outgrown tables would
   * keep them all until a full collection.
   */
  #streams: [ServerCall, RequestSink][] = [];
  #sweepAtSize = sweepSizeMin;
  readonly #ending = new WeakSet<ServerCall>();
  #scripts = 0;
  #isDraining = false;
  #onIdle: (() => void) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns a handler whose streams are tracked. */
  track(handler: MethodHandler): MethodHandler {
    if (handler.kind === "unary") return handler;
    const open = (call: ServerCall): RequestSink => {
      const sink = handler.open(call);
      if (this.#streams.length >= this.#sweepAtSize) this.#sweep();
      this.#streams.push([call, sink]);
      if (this.#isDraining) this.#endSoon([[call, sink]]);
      return sink;
    };
    return { ...handler, open };
  }

  /** A call of a lock or an election has begun. It may still delete its key after its client has left. */
  scriptBegan(): void {
    this.#scripts++;
  }

  scriptEnded(): void {
    if (--this.#scripts === 0) this.#onIdle?.();
  }

  /** Calls `done` when no call of a lock or an election is running. */
  afterScripts(done: () => void): void {
    if (this.#scripts === 0) done();
    else this.#onIdle = done;
  }

  /** Returns how many streams are open. */
  count(): number {
    this.#sweep();
    return this.#streams.length;
  }

  /** Ends so many more of the endless streams with Unavailable, the oldest first. */
  drainSome(count: number): void {
    const some = this.#streams
      .filter(([call]) => !call.ended && !this.#ending.has(call))
      .slice(0, count);
    for (const [call] of some) this.#ending.add(call);
    this.#endSoon(some);
  }

  /** Ends the endless streams with Unavailable, including those that open from now on. */
  drain(): void {
    this.#isDraining = true;
    this.#endSoon([...this.#streams]);
  }

  /** Ends all streams now. */
  close(): void {
    for (const [call] of this.#streams) call.fail(errors.stopped());
  }

  #endSoon(streams: readonly [ServerCall, RequestSink][]): void {
    this.#clock.after(lingerMs, () => {
      for (const [call, sink] of streams) {
        if (sink instanceof KeepAliveStream) sink.endAfterAnswers(errors.stopped());
        else if (!finitePaths.includes(call.path)) call.fail(errors.stopped());
      }
    });
  }

  #sweep(): void {
    this.#streams = this.#streams.filter(([call]) => !call.ended);
    this.#sweepAtSize = Math.max(sweepSizeMin, 2 * this.#streams.length);
  }
}
