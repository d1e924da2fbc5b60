import type { Job } from "../../base/index.ts";
import { PiecedWriter } from "../mvcc/index.ts";
import { stepBytes } from "./large-change.ts";

/** Steps that append one response to `target`. */
type Deferred = (target: PiecedWriter) => Job<unknown>;

/** The most short responses that one step builds. */
const stepResponsesMax = 16;

/**
 * The response of a transaction that runs in steps. Its ranges are read from history after it is
 * applied, so later entries do not wait for them. A member with no waiting client does not read
 * them at all.
 */
export class TxnAnswer {
  /** Where the next response is written. */
  end: PiecedWriter;
  readonly #body: PiecedWriter;
  readonly #parts: { readonly deferred: Deferred; readonly after: PiecedWriter }[] = [];

  constructor(body: PiecedWriter) {
    this.#body = body;
    this.end = body;
  }

  /** Reserves a position for a response that `rest` builds later. */
  defer(deferred: Deferred): void {
    this.end = this.end.adopt(new PiecedWriter());
    this.#parts.push({ deferred, after: this.end });
  }

  /** Returns the steps that complete the body, or undefined if it is already complete. */
  rest(): Job | undefined {
    return this.#parts.length === 0 ? undefined : this.#complete();
  }

  *#complete(): Job {
    const body = this.#body;
    let pauseAt = body.length + stepBytes;
    for (const [at, { deferred, after }] of this.#parts.entries()) {
      yield* deferred(body);
      body.append(after);
      if (body.length < pauseAt && (at + 1) % stepResponsesMax > 0) continue;
      yield;
      pauseAt = body.length + stepBytes;
    }
  }
}
