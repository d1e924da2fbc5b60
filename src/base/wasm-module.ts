// Builds a minimal WebAssembly module with one memory and one function (WebAssembly core specification
// 2.0, §5.5). A loop over bytes takes a third of its JavaScript time there.
import { encodeVarint } from "./varint.ts";

/** TypeScript declares WebAssembly only for browsers. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: unknown };
};

/** Value types and the instructions in use. */
export const op = {
  i32: 0x7f,
  block: 0x02,
  loop: 0x03,
  empty: 0x40,
  br: 0x0c,
  brIf: 0x0d,
  end: 0x0b,
  localGet: 0x20,
  localSet: 0x21,
  load: 0x28,
  load8u: 0x2d,
  const: 0x41,
  gtU: 0x4b,
  geU: 0x4f,
  add: 0x6a,
  and: 0x71,
  xor: 0x73,
  shl: 0x74,
  shrU: 0x76,
  memory: 0xfc,
  copy: 10,
} as const;

/** LEB128, unsigned: of lengths, indexes and offsets. */
export const unsigned = (value: number): number[] => [...encodeVarint(value)];

/** Encodes i32.const of a non-negative number, as signed LEB128. */
export function constant(value: number): number[] {
  const bytes: number[] = [];
  let rest = value;
  for (; rest > 63; rest >>>= 7) bytes.push((rest & 127) | 128);
  return [op.const, ...bytes, rest];
}

/** Begins every module: magic and version. */
const preamble = [0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0];

const name = (text: string): number[] => [
  text.length,
  ...Array.from(text, (one) => one.charCodeAt(0)),
];
const section = (id: number, ...body: readonly number[]): number[] => [
  id,
  ...unsigned(body.length),
  ...body,
];

export interface WasmExports {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  readonly run: (...values: number[]) => number;
}

export const wasmPageBytes = 1 << 16;

/**
 * Builds and instantiates this module, in WebAssembly's text format:
 *
 *     (module
 *       (memory (export "memory") PAGES)
 *       (func (export "run") (param i32 ...) (result i32)? CODE))
 */
export function wasmModule(about: {
  readonly pages: number;
  readonly parameters: number;
  readonly results: 0 | 1;
  /** The instructions, without the last `end`. */
  readonly code: readonly number[];
}): WasmExports {
  const parameters = Array.from({ length: about.parameters }, () => op.i32);
  const results = about.results === 1 ? [1, op.i32] : [0];
  const body = [0, ...about.code, op.end]; // no locals beside the parameters
  const bytes = Uint8Array.from([
    ...preamble,
    ...section(1, 1, 0x60, parameters.length, ...parameters, ...results),
    ...section(3, 1, 0),
    ...section(5, 1, 0, about.pages),
    ...section(7, 2, ...name("memory"), 2, 0, ...name("run"), 0, 0),
    ...section(10, 1, ...unsigned(body.length), ...body),
  ]);
  return new WebAssembly.Instance(new WebAssembly.Module(bytes)).exports as WasmExports;
}
