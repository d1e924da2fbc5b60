// quoratepb.History: the times of revisions. It reveals no key, so any user may call it.
import {
  decodeRevisionAtRequest,
  decodeRevisionTimesRequest,
  encodeRevisionAtResponse,
  encodeRevisionTimesResponse,
  type ResponseHeader,
} from "../../../core/proto/index.ts";
import type { MethodHandler } from "../../../io/grpc/index.ts";
import { isExact, type Timeline } from "../../revision-times/index.ts";
import { fail, headerOf, type RpcContext, unary } from "../context.ts";
import { requireUser } from "../auth/identity.ts";

const spansPerAnswer = 4096;

export const historyMethods = (
  context: RpcContext,
  timeline: Timeline,
): [string, MethodHandler][] => [
  [
    "/quoratepb.History/RevisionTimes",
    linearizable(context, decodeRevisionTimesRequest, ({ firstRevision, lastRevision }, header) => {
      const last = Math.min(lastRevision || Infinity, header.revision);
      const found = timeline.between(firstRevision, last, spansPerAnswer + 1);
      const spans = found
        .slice(0, spansPerAnswer)
        .map((span) => ({ ...span, exact: isExact(span) }));
      return encodeRevisionTimesResponse({ header, spans, more: found.length > spans.length });
    }),
  ],
  [
    "/quoratepb.History/RevisionAt",
    linearizable(context, decodeRevisionAtRequest, ({ timeMs }, header) => {
      const { revision, revisionMax } = timeline.revisionAt(timeMs);
      return encodeRevisionAtResponse({
        header,
        revision: Math.min(revision, header.revision),
        revisionMax: Math.min(revisionMax, header.revision),
      });
    }),
  ],
];

/** A member that is behind would take its own last revision for the cluster's. */
const linearizable = <Request>(
  context: RpcContext,
  decode: (bytes: Uint8Array) => Request,
  answer: (request: Request, header: ResponseHeader) => Uint8Array,
): MethodHandler =>
  unary(context, decode, (call, request) => {
    requireUser(context, call);
    const { loop, clock } = context.member;
    loop.readIndex((error) => {
      if (error !== undefined) return fail(context, call, error);
      // The timeline learns of this turn's revisions when the turn ends.
      clock.later(() => call.reply(answer(request, headerOf(context))));
    });
  });
