// etcdserverpb.Watch: connects each bidirectional stream to the watch hub.
import type { MethodHandler, ServerCall } from "../../io/grpc/index.ts";
import { WatchCall } from "./watch-call.ts";
import type { WatchServiceOptions } from "./watch-options.ts";

/**
 * A stream's watchers pause when its unsent bytes exceed io/grpc's high-water mark by this much. It holds
 * several turns of large writes with previous values, because catching up costs more than a delivery.
 */
const streamBytesMax = 8 * 1024 * 1024;
const heldBytesDefault = 256 * 1024 * 1024;
const recountEvery = 64;

/**
 * All Watch streams of a member. Beyond io/grpc's high-water mark, a stream buffers `streamBytesMax`
 * and one response, which is at most 256 KiB or one revision. Once all streams together hold
 * `heldBytesMax`, only that one response is allowed. If a client does not read, its requests wait.
 */
export class WatchService {
  readonly options: WatchServiceOptions;
  readonly #calls = new Set<WatchCall>();
  /** Unsent bytes of all streams. The calls maintain it. */
  heldBytes = 0;
  #asked = 0;

  constructor(options: WatchServiceOptions) {
    this.options = options;
  }

  /** How much one stream may hold now. */
  get allowance(): number {
    const { heldBytesMax = heldBytesDefault } = this.options;
    if (this.heldBytes >= heldBytesMax && this.#asked++ % recountEvery === 0) {
      // Recount, because streams may have drained since they last reported.
      for (const call of this.#calls) call.recount();
    }
    return this.heldBytes < heldBytesMax ? streamBytesMax : 0;
  }

  methods(): [string, MethodHandler][] {
    return [["/etcdserverpb.Watch/Watch", { kind: "stream", open: (call) => this.#open(call) }]];
  }

  /** Subtracts the bytes of a call that has ended. */
  release(call: WatchCall, heldBytes: number): void {
    this.heldBytes -= heldBytes;
    this.#calls.delete(call);
    this.options.leaderStreams.remove(call.call);
  }

  #open(call: ServerCall): WatchCall {
    const opened = new WatchCall(this, call);
    this.#calls.add(opened);
    this.options.leaderStreams.add(call);
    return opened;
  }
}
