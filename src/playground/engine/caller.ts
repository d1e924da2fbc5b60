// The client's puts, gets, deletes, compactions and lease calls, with their answers in words.
import { encodeUtf8 } from "../../base/index.ts";
import {
  decodeDeleteRangeResponse,
  decodeLeaseGrantResponse,
  decodeLeaseKeepAliveResponse,
  decodePutResponse,
  decodeRangeResponse,
  makeCompactionRequest,
  makeDeleteRangeRequest,
  makeLeaseGrantRequest,
  makeLeaseKeepAliveRequest,
  makePutRequest,
  makeRangeRequest,
} from "../../core/proto/index.ts";
import { callMember, type Request, type SimMember } from "../../../sim/index.ts";
import type { Call } from "./actions.ts";
import type { ClientLink } from "./client-link.ts";
import { keyVersionOf } from "./member-view.ts";
import type { Answer, Exchange } from "./recording.ts";

export class Caller {
  readonly #link: ClientLink;
  readonly #unanswered = new Set<Exchange>();

  constructor(link: ClientLink) {
    this.#link = link;
  }

  call(member: SimMember, call: Call): void {
    const link = this.#link;
    const { text, request, answerText } = formOf(call);
    const exchange: Exchange = { atMs: link.nowMs, member: member.index, text };
    link.recording.exchanges.push(exchange);
    link.note(`The client asks ${member.name}: ${text}`);
    this.#unanswered.add(exchange);
    const refusal = link.request(member, call.kind, (server) => {
      callMember(server, request, undefined, ({ bytes, error }) => {
        const isError = error !== undefined;
        const answer = { text: isError ? error.message : answerText(bytes), isError };
        this.#unanswered.delete(exchange);
        link.respond(member, isError ? "error" : "OK", () => this.#answer(exchange, answer));
      });
    });
    if (refusal !== undefined) this.#answer(exchange, { text: refusal, isError: true });
  }

  memberStopped(member: number): void {
    for (const exchange of this.#unanswered) {
      if (exchange.member !== member) continue;
      this.#answer(exchange, { text: "connection lost, outcome unknown", isError: true });
    }
  }

  #answer(exchange: Exchange, answer: Omit<Answer, "atMs">): void {
    this.#unanswered.delete(exchange);
    exchange.answer = { ...answer, atMs: this.#link.nowMs };
    this.#link.note(`The client gets: ${answer.text}`);
  }
}

interface Form {
  readonly text: string;
  readonly request: Request;
  readonly answerText: (response: Uint8Array) => string;
}

function formOf(call: Call): Form {
  const key = encodeUtf8("key" in call ? call.key : "");
  const lease = BigInt("lease" in call ? call.lease : 0);
  switch (call.kind) {
    case "put":
      return {
        text: `put ${call.key} = ${call.value}${lease === 0n ? "" : ` with lease ${lease}`}`,
        request: {
          kind: "put",
          value: makePutRequest({ key, value: encodeUtf8(call.value), lease }),
        },
        answerText: (bytes) => `OK, revision ${decodePutResponse(bytes).header!.revision}`,
      };
    case "grant":
      return {
        text: `grant lease ${lease}`,
        request: {
          kind: "grant",
          value: makeLeaseGrantRequest({ ID: lease, TTL: call.ttlSeconds }),
        },
        answerText: (bytes) => `OK, ${decodeLeaseGrantResponse(bytes).TTL} s to live`,
      };
    case "renew":
      return {
        text: `renew lease ${lease}`,
        request: { kind: "renew", value: makeLeaseKeepAliveRequest({ ID: lease }) },
        answerText: (bytes) => `${decodeLeaseKeepAliveResponse(bytes).TTL} s to live`,
      };
    case "delete":
      return {
        text: `delete ${call.key}`,
        request: { kind: "delete", value: makeDeleteRangeRequest({ key }) },
        answerText: (bytes) => `${decodeDeleteRangeResponse(bytes).deleted} deleted`,
      };
    case "compact":
      return {
        text: `compact at revision ${call.revision}`,
        request: { kind: "compact", value: makeCompactionRequest({ revision: call.revision }) },
        answerText: () => "OK",
      };
    case "get": {
      const { revision, serializable } = call;
      const when = revision > 0 ? ` at revision ${revision}` : "";
      return {
        text: `get ${call.key}${when}${serializable ? " (serializable)" : ""}`,
        request: { kind: "range", value: makeRangeRequest({ key, revision, serializable }) },
        answerText: foundText,
      };
    }
  }
}

function foundText(response: Uint8Array): string {
  const [found] = decodeRangeResponse(response).kvs.map(keyVersionOf);
  if (found === undefined) return "no such key";
  return `${found.value} (version ${found.version}, revision ${found.revision})`;
}
