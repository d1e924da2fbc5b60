// Runs our WebAssembly modules. A loop over bytes takes a third of its JavaScript time there. Each module
// is written as NAME.wat, from which `npm run wasm` generates the bytes in NAME.wasm.ts.

/** TypeScript declares WebAssembly only for browsers. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: unknown };
};

/** Each module has one memory and one function. */
export interface WasmExports {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  readonly run: (...values: number[]) => number;
}

export const wasmPageBytes = 1 << 16;

export const wasmModule = (bytes: Uint8Array): WasmExports =>
  new WebAssembly.Instance(new WebAssembly.Module(bytes)).exports as WasmExports;
