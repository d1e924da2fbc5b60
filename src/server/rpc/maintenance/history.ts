// quoratepb.History: the times of revisions. It reveals no key, so any user may call it.
import {
  encodeRevisionAtResponse,
  encodeRevisionTimesResponse,
  type MethodPath,
  type RequestOf,
  type ResponseBytes,
  type ResponseHeader,
} from "../../../core/proto/index.ts";
import { isExact, type RevisionTimeline } from "../../extensions/revision-times/index.ts";
import { fail, headerOf, type RpcContext } from "../context.ts";
import { requireUser } from "../auth/identity.ts";
import type { Handlers, RequestHandler } from "../service.ts";

const spansPerAnswer = 4096;

export const historyHandlers = (
  context: RpcContext,
  timeline: RevisionTimeline,
): Handlers<"quoratepb.History"> => ({
  RevisionTimes: linearizable(context, ({ firstRevision, lastRevision }, header) => {
    const last = Math.min(lastRevision || Infinity, header.revision);
    const found = timeline.between(firstRevision, last, spansPerAnswer + 1);
    const spans = found.slice(0, spansPerAnswer).map((span) => ({ ...span, exact: isExact(span) }));
    return encodeRevisionTimesResponse({ header, spans, more: found.length > spans.length });
  }),
  RevisionAt: linearizable(context, ({ timeMs }, header) => {
    const { revision, revisionMax } = timeline.revisionAt(timeMs);
    return encodeRevisionAtResponse({
      header,
      revision: Math.min(revision, header.revision),
      revisionMax: Math.min(revisionMax, header.revision),
    });
  }),
});

/**
 * Makes a handler linearizable. A lagging member would otherwise report its own last revision as
 * the cluster's.
 */
const linearizable =
  <Path extends MethodPath>(
    context: RpcContext,
    answer: (request: RequestOf<Path>, header: ResponseHeader) => ResponseBytes<Path>,
  ): RequestHandler<Path> =>
  (call, request) => {
    requireUser(context, call);
    const { loop, clock } = context.member;
    loop.readIndex((error) => {
      if (error !== undefined) return fail(context, call, error);
      // The times of revisions that were just applied are recorded only when Raft's turn ends.
      clock.later(() => call.reply(answer(request, headerOf(context))));
    });
  };
