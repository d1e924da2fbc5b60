import { Histogram } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";

/** gRPC's status codes run from 0 to 16. */
const codeCount = 17;
/** prometheus.DefBuckets: seconds. */
const secondsBounds = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** Call counts of one method, read at each scrape. */
export class MethodCounts {
  started = 0;
  /** Request and response messages. */
  received = 0;
  sent = 0;
  /** Calls that ended, by gRPC code. */
  readonly handled: number[] = Array.from({ length: codeCount }, () => 0);
  /** Call durations, measured only if enabled. */
  readonly seconds: Histogram | undefined;

  readonly #kind: "unary" | "bidi" | "other";

  constructor(options: { isTimed: boolean; kind?: "unary" | "bidi" | "other" }) {
    this.seconds = options.isTimed ? new Histogram(secondsBounds) : undefined;
    this.#kind = options.kind ?? "other";
  }

  /**
   * Counts the end of a call. Unknown codes count as Unknown. As in go-grpc-middleware, a unary call's
   * error counts as a sent message, and the end of a request stream as a received one.
   */
  end(code: number): void {
    this.handled[code < codeCount ? code : Code.Unknown]!++;
    if (this.#kind === "unary" && code !== Code.OK) this.sent++;
    else if (this.#kind === "bidi") this.received++;
  }
}
