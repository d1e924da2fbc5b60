// Serves the paths below /leases on a peer port, through which other members reach the primary
// lessor (lease/leasehttp).
import { EtcdError, errors } from "../../core/errors/index.ts";
import {
  decodeLeaseInternalRequest,
  decodeLeaseKeepAliveRequest,
  encodeLeaseInternalResponse,
  encodeLeaseKeepAliveResponse,
  makeLeaseKeepAliveResponse,
  makeResponseHeader,
} from "../../core/proto/index.ts";
import type { IncomingMessage, ServerResponse } from "../../io/http/index.ts";
import { answerRenewalBatch, type EtcdMember, renewalBatchPath } from "../member/index.ts";
import { type Handler, replyError } from "./reply.ts";
import { readBody } from "./request-body.ts";

/** A request is an id and a flag (maxLeaseHTTPRequestSize). */
const bodyBytesMax = 64 * 1024;
const notFoundText = "lease not found";
const timeoutText = "waiting for node to catch up its applied index has timed out";

type Answering = (response: ServerResponse, body: Uint8Array) => void;

export const leaseRoutes = (member: EtcdMember): [string, Handler][] => [
  ["/leases", posted(renew(member))],
  ["/leases/internal", posted(timeToLive(member))],
  [renewalBatchPath, posted(renewBatch(member))],
];

const posted =
  (answer: Answering): Handler =>
  (request: IncomingMessage, response) => {
    if (request.method !== "POST") return replyError(response, 405, "Method Not Allowed");
    readBody(request, bodyBytesMax, (body) => {
      if (body === "too large") return replyError(response, 413, "request body too large");
      if (body === "broken") return replyError(response, 400, "error reading body");
      try {
        answer(response, body);
      } catch {
        replyError(response, 400, "error unmarshalling request");
      }
    });
  };

function replyProto(response: ServerResponse, body: Uint8Array): void {
  response.setHeader("Content-Type", "application/protobuf");
  response.end(body);
}

function replyFailure(response: ServerResponse, error: EtcdError): void {
  if (error === errors.timeoutWaitAppliedIndex()) return replyError(response, 408, timeoutText);
  replyError(response, error === errors.notPrimaryLessor() ? 400 : 500, error.message);
}

const renew =
  ({ leases }: EtcdMember): Answering =>
  (response, body) => {
    const { ID } = decodeLeaseKeepAliveRequest(body);
    const renewed = (outcome: number | EtcdError): void => {
      if (outcome instanceof EtcdError) return replyFailure(response, outcome);
      if (outcome === 0) return replyError(response, 404, notFoundText);
      const answer = makeLeaseKeepAliveResponse({ ID, TTL: outcome });
      replyProto(response, encodeLeaseKeepAliveResponse(answer));
    };
    leases.renewHere(ID, renewed, () => response.destroyed);
  };

const renewBatch =
  ({ leases }: EtcdMember): Answering =>
  (response, body) =>
    answerRenewalBatch(body, leases.renewals, (answer) => {
      if (answer instanceof EtcdError) replyFailure(response, answer);
      else replyProto(response, answer);
    });

const timeToLive =
  ({ leases }: EtcdMember): Answering =>
  (response, body) => {
    const request = decodeLeaseInternalRequest(body).leaseTimeToLiveRequest;
    // Go's etcd panics on this request.
    if (request === undefined) return replyError(response, 400, "error unmarshalling request");
    const { ID, keys: wantsKeys } = request;
    leases.timeHere(ID, { wantsKeys }, (time) => {
      if (time === errors.notPrimaryLessor()) return replyError(response, 500, time.message);
      if (time instanceof EtcdError) return replyFailure(response, time);
      if (time === undefined) return replyError(response, 404, notFoundText);
      const answer = {
        header: makeResponseHeader(),
        ID,
        TTL: time.ttl,
        grantedTTL: time.grantedTtl,
        keys: [...time.keys],
      };
      const internal = { leaseTimeToLiveResponse: answer };
      replyProto(response, encodeLeaseInternalResponse(internal));
    });
  };
