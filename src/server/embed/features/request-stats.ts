import { formatDuration, readCount } from "../../../base/index.ts";
import {
  decodeTxnRequest,
  type MethodPath,
  type MethodTypes,
  sizeRequestOp,
} from "../../../core/proto/index.ts";
import type { CallStats, SlowCalls } from "../../../io/grpc/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";
import { messageText, SlowRequestSampler } from "../../member/index.ts";

/** etcd logs this for an unknown number. */
const unknown = -1;
/** The bit that marks all bytes of a varint except the last. */
const continued = 0x80;

interface Counts {
  readonly requests: number;
  readonly requestBytes: number;
  readonly responses: number;
}

/** What the log counts for a method, and the message type for printing its request. */
interface Counted<Path extends MethodPath = MethodPath> {
  readonly type: MethodTypes[Path]["request"];
  count(stats: CallStats): Counts;
}

const methods: Readonly<Record<string, Counted>> = {
  "/etcdserverpb.KV/Range": {
    type: "etcdserverpb.RangeRequest",
    count: (stats) => counts(stats, 0, rangeCount(stats)),
  },
  "/etcdserverpb.KV/Put": {
    type: "etcdserverpb.PutRequest",
    count: (stats) => counts(stats, 1, 0),
  },
  "/etcdserverpb.KV/DeleteRange": {
    type: "etcdserverpb.DeleteRangeRequest",
    count: (stats) => counts(stats, 0, secondField(stats)),
  },
  "/etcdserverpb.KV/Txn": { type: "etcdserverpb.TxnRequest", count: txnCounts },
} satisfies { [Path in MethodPath]?: Counted<Path> };

/**
 * Logs "request stats" for unary calls (v3rpc/interceptor.go logUnaryRequestStats). Normally that
 * is a warning for calls slower than --warning-unary-request-duration. At debug level, every call
 * gets a debug line instead. Values are replaced by their size.
 */
export function requestStats(warningMs: number, log: Log, clock: Clock): SlowCalls {
  const sampler = new SlowRequestSampler("request stats", log, clock);
  return {
    thresholdMs: log.debugging ? 0 : warningMs,
    report: (call, stats) => {
      const { tookMs, request, responseBytes } = stats;
      if (!sampler.take(tookMs)) return;
      const method = methods[call.path];
      const found = method?.count(stats);
      const isShown = method !== undefined && request !== undefined;
      const fields = {
        "start time": new Date(clock.wallMs() - tookMs).toISOString(),
        "time spent": formatDuration(tookMs),
        remote: call.peer.address,
        "response type": call.path,
        "request count": found?.requests ?? unknown,
        "request size": found?.requestBytes ?? unknown,
        "response count": found?.responses ?? unknown,
        "response size": found === undefined ? unknown : Math.max(responseBytes, 0),
        // With a low threshold every call is slow, and the log drops most lines without reading them.
        get "request content"() {
          return isShown ? messageText(method.type, request) : "";
        },
      };
      if (log.debugging) log.debug("request stats", fields);
      else log.warn("request stats", fields);
    },
  };
}

const counts = ({ requestBytes }: CallStats, requests: number, responses: number): Counts => ({
  requests,
  requestBytes,
  responses,
});

/** Counts the branch that a transaction took. A failed transaction counts nothing. */
function txnCounts(stats: CallStats): Counts {
  const { request, response } = stats;
  // A request that cannot be decoded has no response either.
  if (request === undefined || response === undefined) return counts(stats, 0, 0);
  const { success, failure } = decodeTxnRequest(request);
  const taken = secondField(stats) === 1 ? success : failure;
  const requestBytes = taken.reduce((sum, each) => sum + sizeRequestOp(each), 0);
  return { requests: taken.length, requestBytes, responses: 0 };
}

/**
 * Returns the varint in field 2 of a response, which follows the header (`deleted` or `succeeded`),
 * or 0 if it is absent.
 */
function secondField({ response }: CallStats): number {
  if (response === undefined) return 0;
  const { head } = response;
  const at = 2 + head[1]!;
  return head[at] === 0x10 ? readCount(head, at + 1) : 0;
}

/**
 * Returns a Range response's `count`, which is its last field. A response with a count of 0 has
 * only a header.
 */
function rangeCount({ response, responseBytes }: CallStats): number {
  if (response === undefined) return 0;
  const { head, tail } = response;
  if (2 + head[1]! === responseBytes) return 0;
  let at = tail.length - 1;
  while (at > 0 && tail[at - 1]! >= continued) at--;
  return tail[at - 1] === 0x20 ? readCount(tail, at) : unknown;
}
