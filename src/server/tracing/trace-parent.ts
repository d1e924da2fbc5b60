// Parses the headers `traceparent` and `tracestate` (W3C Trace Context).
import { bytesFromHex } from "../../base/index.ts";
import type { Metadata } from "../../io/grpc/index.ts";
import type { SpanContext } from "./span.ts";

/** Later versions may add to the end of version 00; ff is invalid. */
const form = /^(?!ff)([\da-f]{2})-([\da-f]{32})-([\da-f]{16})-([\da-f]{2})(-.*)?$/;
const nothing = /^0+$/;
const sampledFlag = 1;

/** Undefined when the client names no trace, or not in the right form. */
export function traceParent(metadata: Metadata): SpanContext | undefined {
  const text = metadata.get("traceparent")?.trim() ?? "";
  const [, version = "", traceId = "", spanId = "", flags = "", more] = form.exec(text) ?? [];
  if (version === "" || (version === "00" && more !== undefined)) return undefined;
  if (nothing.test(traceId) || nothing.test(spanId)) return undefined;
  return {
    traceId: bytesFromHex(traceId),
    spanId: bytesFromHex(spanId),
    isSampled: (Number.parseInt(flags, 16) & sampledFlag) !== 0,
    state: metadata.getAll("tracestate").join(","),
  };
}
