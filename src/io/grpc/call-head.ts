// Interprets a call's request headers, once for all calls with the same header block. The refusals, their
// order and their texts are grpc-go's (internal/transport/http2_server.go, operateHeaders; server.go,
// handleStream).
import { Code } from "../../core/errors/index.ts";
import type { FieldList, FieldToSend, RequestHead } from "../http2/index.ts";
import type { MethodHandler } from "./method.ts";
import type { MethodCounts } from "./method-counts.ts";
import { binaryFault, FieldMetadata, type Metadata, quoted, textOfOctets } from "./metadata.ts";
import { headOf, type Status } from "./status.ts";
import { parseTimeout } from "./timeout.ts";

/** The status with which a call is rejected before any handler sees it. */
export interface Refusal extends Status {
  readonly httpStatus: number;
}

export interface CallHead {
  readonly metadata: Metadata;
  readonly method: MethodHandler | undefined;
  readonly counts: MethodCounts | undefined;
  readonly refusal: Refusal | undefined;
  readonly timeoutMs: number | undefined;
  /** grpc-encoding of the request; empty for identity. */
  readonly encoding: string;
  readonly contentType: string;
  readonly replyHead: FieldList | readonly FieldToSend[];
  /** The cached result of the server's `isShortLived` for this method. */
  isShortLived?: boolean;
}

const timeoutMsMin = 0.001;

interface CallFields {
  contentType: string | undefined;
  encoding: string;
  timeoutMs: number | undefined;
  /** The error of the last malformed field, which is the one that grpc-go keeps. */
  fault: string | undefined;
  authorities: string[];
  hosts: string[];
}

export function readCallHead(
  head: RequestHead,
  methods: ReadonlyMap<string, MethodHandler>,
  counts?: ReadonlyMap<string, MethodCounts>,
): CallHead {
  const seen = readFields(head);
  const contentType = replyContentType(seen.contentType);
  const method = methods.get(head.path);
  return {
    metadata: new FieldMetadata(head.fields),
    method,
    counts: counts?.get(head.path),
    refusal:
      refusalOf(head, seen) ??
      (method === undefined ? unknownMethod(head.path, methods) : undefined),
    timeoutMs: seen.timeoutMs,
    encoding: seen.encoding === "identity" ? "" : seen.encoding,
    contentType,
    replyHead: headOf(contentType),
  };
}

function readFields(head: RequestHead): CallFields {
  const seen: CallFields = {
    contentType: undefined,
    encoding: "",
    timeoutMs: undefined,
    fault: undefined,
    authorities: [],
    hosts: [],
  };
  for (const { name, value } of head.fields) {
    switch (name) {
      case "content-type":
        if (seen.contentType === undefined || isGrpc(value)) seen.contentType = value;
        break;
      case "grpc-encoding":
        seen.encoding = value;
        break;
      case "grpc-timeout": {
        const timeout = parseTimeout(value);
        if (typeof timeout === "number") seen.timeoutMs = timeout;
        else seen.fault = `malformed grpc-timeout: ${timeout.error}`;
        break;
      }
      case ":authority":
        seen.authorities.push(value);
        break;
      case "host":
        seen.hosts.push(value);
        break;
      default:
        seen.fault = binaryFault(name, value) ?? seen.fault;
    }
  }
  return seen;
}

/** Distinguishes gRPC from other requests, as etcd does (embed/serve.go, grpcHandlerFunc). */
export const isCall = ({ fields }: RequestHead): boolean =>
  fields.find(({ name }) => name === "content-type")?.value.includes(base) === true;

const base = "application/grpc";
const isGrpc = (contentType: string): boolean =>
  contentType === base || /^application\/grpc[+;]/.test(contentType);

/** Returns the response's content type. Like grpc-go, it repeats the request's subtype. */
function replyContentType(contentType: string | undefined): string {
  if (contentType === undefined || !isGrpc(contentType)) return base;
  const subtype = contentType.slice(base.length + 1);
  return subtype === "" ? base : `${base}+${subtype}`;
}

function refusalOf(
  head: RequestHead,
  { contentType, authorities, hosts, fault, timeoutMs }: CallFields,
): Refusal | undefined {
  const internal = (httpStatus: number, message: string): Refusal => ({
    httpStatus,
    code: Code.Internal,
    message,
  });
  if (authorities.length > 1 || hosts.length > 1) {
    const counts = `:authority: ${authorities.length}, num values of host: ${hosts.length}`;
    return internal(400, `num values of ${counts}, both must only have 1 value as per HTTP/2 spec`);
  }
  if (contentType === undefined || !isGrpc(contentType)) {
    const message = `invalid gRPC request content-type ${quoted(contentType ?? "")}`;
    return { httpStatus: 415, code: Code.InvalidArgument, message };
  }
  if (fault !== undefined) return internal(400, fault);
  if (authorities.length + hosts.length === 0) {
    return internal(400, "no host or :authority header present");
  }
  if (head.method !== "POST") {
    const what = `Received a HEADERS frame with :method ${quoted(head.method)}`;
    return internal(405, `${what} which should be POST`);
  }
  // A timeout this short has expired before the call can start. grpc-go gives the same response.
  if (timeoutMs !== undefined && timeoutMs < timeoutMsMin) {
    return { httpStatus: 200, code: Code.DeadlineExceeded, message: "context deadline exceeded" };
  }
  return undefined;
}

/** Returns grpc-go's refusal for an unknown method. */
export function unknownMethod(path: string, methods: ReadonlyMap<string, MethodHandler>): Refusal {
  const unimplemented = (message: string): Refusal => ({
    httpStatus: 200,
    code: Code.Unimplemented,
    message,
  });
  const slash = path.lastIndexOf("/");
  if (!path.startsWith("/") || slash === 0) {
    return unimplemented(`malformed method name: ${quoted(path)}`);
  }
  const service = path.slice(1, slash);
  const known = [...methods.keys()].some((name) => name.startsWith(`/${service}/`));
  if (!known) return unimplemented(`unknown service ${textOfOctets(service)}`);
  const method = textOfOctets(path.slice(slash + 1));
  return unimplemented(`unknown method ${method} for service ${textOfOctets(service)}`);
}
