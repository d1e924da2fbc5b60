// WebAssembly memory for copying short byte ranges without creating views. For 150 bytes at random
// offsets, `set(subarray)` takes 70 ns, half of it for the view, and memory.copy takes 14 ns.
import { type WasmExports, wasmModule, wasmPageBytes } from "../../../base/index.ts";
import { wasmBytes } from "./copy-memory.wasm.ts";

/** Memory that grows and never shrinks. */
export class CopyMemory {
  readonly #memory: WasmExports["memory"];
  /** Copies [from, from + length) to `to`, all within `bytes`. */
  readonly copy: (to: number, from: number, length: number) => void;
  /** A view of the whole memory. `ensure` may replace it. */
  bytes: Uint8Array;

  constructor() {
    const { memory, run } = wasmModule(wasmBytes);
    this.#memory = memory;
    this.copy = run;
    this.bytes = new Uint8Array(memory.buffer);
  }

  /** Grows to at least `length` bytes. Each growth at least doubles the size. */
  ensure(length: number): void {
    const { length: before } = this.bytes;
    if (length <= before) return;
    this.#memory.grow(Math.ceil(Math.max(length - before, before) / wasmPageBytes));
    this.bytes = new Uint8Array(this.#memory.buffer);
  }
}
