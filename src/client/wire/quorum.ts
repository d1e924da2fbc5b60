// Tells the calls that need a quorum from those that any running member answers.
import type { RangeRequest, RequestOp, TxnRequest } from "../../core/proto/codecs/index.ts";
import { methods } from "./methods.ts";

const always: ReadonlySet<string> = new Set(
  [
    methods.put,
    methods.deleteRange,
    methods.compact,
    methods.leaseGrant,
    methods.leaseRevoke,
    methods.leaseTimeToLive,
    methods.alarm,
  ].map(({ path }) => path),
);

export function needsQuorum(path: string, request: unknown): boolean {
  if (path === methods.range.path) return !(request as RangeRequest).serializable;
  if (path === methods.memberList.path) return (request as { linearizable: boolean }).linearizable;
  if (path === methods.txn.path) {
    const { success, failure } = request as TxnRequest;
    return !success.every(isSerializableRead) || !failure.every(isSerializableRead);
  }
  return always.has(path) || path.startsWith("/etcdserverpb.Auth/");
}

const isSerializableRead = ({ request }: RequestOp): boolean =>
  request?.case === "requestRange" && request.value.serializable;
