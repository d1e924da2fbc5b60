import assert from "node:assert/strict";
import { test } from "node:test";
import protobuf from "protobufjs";
import { hexOf } from "../../base/index.ts";
import type { Metadata } from "../../io/grpc/index.ts";
import { exportRequest } from "./export-request.ts";
import { type Span, SpanKind, traceParent } from "./span.ts";

const trace = "0af7651916cd43dd8448eb211c80319c";
const parent = "b7ad6b7169203331";

const metadata = (fields: Readonly<Record<string, string[]>>): Metadata => ({
  get: (name) => fields[name]?.[0],
  getAll: (name) => fields[name] ?? [],
  getBinary: () => undefined,
});

test("a client's trace is read from its headers, and a malformed traceparent is ignored", () => {
  const found = traceParent(
    metadata({ traceparent: [`00-${trace}-${parent}-01`], tracestate: ["a=1", "b=2"] }),
  );
  assert.equal(hexOf(found!.traceId), trace);
  assert.equal(hexOf(found!.spanId), parent);
  assert.equal(found?.isSampled, true);
  assert.equal(found?.state, "a=1,b=2");
  const later = traceParent(metadata({ traceparent: [`01-${trace}-${parent}-00-more`] }));
  assert.equal(later?.isSampled, false);
  for (const text of [
    "",
    `00-${trace}-${parent}`,
    `00-${trace}-${parent}-01-more`,
    `ff-${trace}-${parent}-01`,
    `00-${"0".repeat(32)}-${parent}-01`,
    `00-${trace}-${"0".repeat(16)}-01`,
    `00-${trace.toUpperCase()}-${parent}-01`,
  ]) {
    assert.equal(traceParent(metadata({ traceparent: [text] })), undefined, text);
  }
});

test("a span is encoded as OTLP, with times in nanoseconds, every kind of number, and a failure status", () => {
  const { root } = protobuf.parse(`
    syntax = "proto3";
    message Export { repeated ResourceSpans resource_spans = 1; }
    message ResourceSpans { Resource resource = 1; repeated ScopeSpans scope_spans = 2; }
    message Resource { repeated Pair attributes = 1; }
    message ScopeSpans { Scope scope = 1; repeated Span spans = 2; }
    message Scope { string name = 1; }
    message Span {
      bytes trace_id = 1; bytes span_id = 2; string trace_state = 3; bytes parent_span_id = 4;
      string name = 5; int32 kind = 6; fixed64 start = 7; fixed64 end = 8;
      repeated Pair attributes = 9; Status status = 15;
    }
    message Status { int32 code = 3; }
    message Pair { string key = 1; Value value = 2; }
    message Value { oneof value { string text = 1; bool flag = 2; int64 number = 3; double real = 4; } }
  `);
  const type = root.lookupType("Export");
  const context = { traceId: new Uint8Array(16).fill(1), spanId: new Uint8Array(8).fill(2) };
  const span: Span = {
    context: { ...context, isSampled: true, state: "a=1" },
    parent: { ...context, spanId: new Uint8Array(8).fill(3), isSampled: true, state: "" },
    name: "range",
    kind: SpanKind.internal,
    beganMs: 1_800_000_000_123,
    beganAt: 5,
    lastedMs: 0.25,
    attributes: { text: "é", yes: true, below: -7, large: 2 ** 52, part: 0.5 },
    hasFailed: true,
  };
  const bytes = exportRequest({ "service.name": "etcd" }, [span]);
  const options = { longs: String, bytes: String, enums: String };
  const sent = type.toObject(type.decode(bytes), options);
  const base64 = (fill: number, length: number): string =>
    Buffer.alloc(length, fill).toString("base64");
  assert.deepEqual(sent, {
    resourceSpans: [
      {
        resource: { attributes: [{ key: "service.name", value: { text: "etcd" } }] },
        scopeSpans: [
          {
            scope: { name: "quorate" },
            spans: [
              {
                traceId: base64(1, 16),
                spanId: base64(2, 8),
                traceState: "a=1",
                parentSpanId: base64(3, 8),
                name: "range",
                kind: 1,
                start: "1800000000123000000",
                end: "1800000000123250000",
                attributes: [
                  { key: "text", value: { text: "é" } },
                  { key: "yes", value: { flag: true } },
                  { key: "below", value: { number: "-7" } },
                  { key: "large", value: { number: "4503599627370496" } },
                  { key: "part", value: { real: 0.5 } },
                ],
                status: { code: 2 },
              },
            ],
          },
        ],
      },
    ],
  });
});
