// pprof's profile.proto, gzipped, as `go tool pprof` reads it (github.com/google/pprof).
import { gzipSync } from "node:zlib";
import { ProtobufFields } from "../../../base/index.ts";

/** One function as V8 names it. */
export interface Frame {
  readonly functionName: string;
  readonly url: string;
  readonly lineNumber: number;
}

export interface Sample {
  /** From the leaf to the root. */
  readonly stack: readonly Frame[];
  /** One for each of the profile's types. */
  readonly values: readonly number[];
}

export interface ProfileHead {
  readonly types: readonly (readonly [type: string, unit: string])[];
  readonly period: readonly [type: string, unit: string, value: number];
  readonly takenMs: number;
  readonly durationMs: number;
}

const nanosecondsPerMs = 1_000_000;

export function encodeProfile(head: ProfileHead, samples: Iterable<Sample>): Buffer {
  const strings = new Map([["", 0]]);
  const numberOf = (text: string): number => {
    if (!strings.has(text)) strings.set(text, strings.size);
    return strings.get(text)!;
  };
  const functions = new Map<string, number>();
  const profile = new ProtobufFields();
  const typeOf = ([type, unit]: readonly [string, string]): ProtobufFields =>
    new ProtobufFields().varint(1, numberOf(type)).varint(2, numberOf(unit));
  for (const type of head.types) profile.message(1, typeOf(type));
  // A function and its location share one id, because V8 gives lines of functions, not of calls.
  const locationOf = (frame: Frame): number => {
    const key = `${frame.functionName}\0${frame.url}\0${frame.lineNumber}`;
    const known = functions.get(key);
    if (known !== undefined) return known;
    const id = functions.size + 1;
    functions.set(key, id);
    const name = numberOf(frame.functionName || "(anonymous)");
    const line = frame.lineNumber + 1;
    profile.message(
      5,
      new ProtobufFields()
        .varint(1, id)
        .varint(2, name)
        .varint(3, name)
        .varint(4, numberOf(frame.url))
        .varint(5, line),
    );
    const position = new ProtobufFields().varint(1, id).varint(2, line);
    profile.message(4, new ProtobufFields().varint(1, id).message(4, position));
    return id;
  };
  for (const { stack, values } of samples) {
    const sample = new ProtobufFields();
    for (const frame of stack) sample.varint(1, locationOf(frame));
    for (const value of values) sample.varint(2, Math.max(0, Math.round(value)));
    profile.message(2, sample);
  }
  const [type, unit, period] = head.period;
  const periodType = typeOf([type, unit]);
  for (const text of strings.keys()) profile.text(6, text);
  profile
    .varint(9, Math.round(head.takenMs) * nanosecondsPerMs)
    .varint(10, Math.round(head.durationMs) * nanosecondsPerMs)
    .message(11, periodType)
    .varint(12, Math.floor(period));
  return gzipSync(profile.encode());
}
