// When revisions were made. Only Quorate's members know: Go's etcd answers with Code.Unimplemented.
import type { Session } from "../session.ts";
import { methods } from "../wire/index.ts";
import type { AtMember } from "./maintenance.ts";

/** These revisions were all made between these times, in milliseconds since 1970. */
export interface RevisionSpan {
  readonly firstRevision: number;
  readonly lastRevision: number;
  /** 0 if the member knows no lower bound. */
  readonly earliestMs: number;
  readonly latestMs: number;
  /** The bounds are close enough to show `latestMs` as the time. */
  readonly isExact: boolean;
}

/** When revisions were made. With Go's etcd each call throws an `EtcdError` with `Code.Unimplemented`. */
export class Times {
  readonly #session: Session;

  constructor(session: Session) {
    this.#session = session;
  }

  /** The spans that hold these revisions, oldest first. All revisions by default. */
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

  /** The store's revision at a time. A larger `revisionMax` means that it was one of these. */
  async revisionAt(
    time: Date | number,
    options?: AtMember,
  ): Promise<{ readonly revision: number; readonly revisionMax: number }> {
    const request = { timeMs: Math.max(0, Math.floor(Number(time))) };
    const answer = await this.#session.call(methods.revisionAt, request, options);
    return { revision: answer.revision, revisionMax: answer.revisionMax };
  }
}
