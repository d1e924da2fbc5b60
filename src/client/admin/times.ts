// Maps between revisions and times. Only Quorate records these: Go's etcd responds with
// Code.Unimplemented.
import type { Session } from "../session.ts";
import { methods } from "../wire/index.ts";
import type { AtMember } from "./maintenance.ts";

/** A range of revisions that were all committed between two times, given in milliseconds since 1970. */
export interface RevisionSpan {
  readonly firstRevision: number;
  readonly lastRevision: number;
  /** 0 if the member knows no lower bound. */
  readonly earliestMs: number;
  readonly latestMs: number;
  /** True if the two times are close enough to use `latestMs` as the exact time. */
  readonly isExact: boolean;
}

/**
 * Looks up when revisions were committed. With Go's etcd, each method throws an `EtcdError` with
 * `Code.Unimplemented`.
 */
export class Times {
  readonly #session: Session;

  constructor(session: Session) {
    this.#session = session;
  }

  /**
   * Returns the spans that cover the revisions from `first` to `last`, oldest first. Default: all
   * revisions.
   */
  async spans(
    { first = 0, last = 0 }: { readonly first?: number; readonly last?: number } = {},
    options?: AtMember,
  ): Promise<RevisionSpan[]> {
    const found: RevisionSpan[] = [];
    for (let firstRevision = first; ; firstRevision = found.at(-1)!.lastRevision + 1) {
      const request = { firstRevision, lastRevision: last };
      const { spans, more } = await this.#session.call(methods.revisionTimes, request, options);
      for (const { exact, ...span } of spans) found.push({ ...span, isExact: exact });
      if (!more) return found;
    }
  }

  /**
   * Returns the store's revision at a given time. If `revisionMax` is larger than `revision`, the
   * exact revision is not known, but lies between the two.
   */
  async revisionAt(
    time: Date | number,
    options?: AtMember,
  ): Promise<{ readonly revision: number; readonly revisionMax: number }> {
    const request = { timeMs: Math.max(0, Math.floor(Number(time))) };
    const answer = await this.#session.call(methods.revisionAt, request, options);
    return { revision: answer.revision, revisionMax: answer.revisionMax };
  }
}
