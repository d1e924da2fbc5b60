// Spans as OTLP sends them: opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest.
import { ProtobufFields } from "../../base/index.ts";
import type { Attributes, Span } from "./span.ts";

const nanosecondsPerMillisecond = 1_000_000;
const errorCode = 2;

/** Encodes spans. `resource` identifies the sender. */
export function exportRequest(resource: Attributes, spans: readonly Span[]): Uint8Array {
  const scope = new ProtobufFields().message(1, new ProtobufFields().text(1, "quorate"));
  for (const span of spans) scope.message(2, fieldsOf(span));
  const resourceSpans = new ProtobufFields()
    .message(1, withAttributes(new ProtobufFields(), 1, resource))
    .message(2, scope);
  return new ProtobufFields().message(1, resourceSpans).encode();
}

function fieldsOf(span: Span): ProtobufFields {
  const { context, parent } = span;
  const fields = new ProtobufFields().bytes(1, context.traceId).bytes(2, context.spanId);
  if (context.state !== "") fields.text(3, context.state);
  if (parent !== undefined) fields.bytes(4, parent.spanId);
  fields
    .text(5, span.name)
    .varint(6, span.kind)
    .fixed64(7, nanoseconds(span.beganMs))
    .fixed64(8, nanoseconds(span.beganMs + span.lastedMs));
  withAttributes(fields, 9, span.attributes);
  if (span.hasFailed) fields.message(15, new ProtobufFields().varint(3, errorCode));
  return fields;
}

function withAttributes(
  fields: ProtobufFields,
  field: number,
  attributes: Attributes,
): ProtobufFields {
  for (const [key, value] of Object.entries(attributes)) {
    fields.message(field, new ProtobufFields().text(1, key).message(2, anyValue(value)));
  }
  return fields;
}

function anyValue(value: string | number | boolean): ProtobufFields {
  const fields = new ProtobufFields();
  if (typeof value === "string") return fields.text(1, value);
  if (typeof value === "boolean") return fields.varint(2, value ? 1 : 0);
  return Number.isInteger(value) ? fields.varint(3, value) : fields.double(4, value);
}

/** A double cannot hold today's time in nanoseconds, so the fraction is added separately. */
function nanoseconds(ms: number): bigint {
  const whole = Math.floor(ms);
  const fraction = Math.round((ms - whole) * nanosecondsPerMillisecond);
  return BigInt(whole) * BigInt(nanosecondsPerMillisecond) + BigInt(fraction);
}
