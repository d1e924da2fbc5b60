// Shortens a long message to one with the same CRC-32C, using only 128-bit XORs.
//
// WebAssembly has neither a CRC instruction nor a carry-less multiplication. But the CRC's
// polynomial divides x^209 + x^144 + x^54 + x^39 + x^14 + 1, and therefore also that sum with x^32
// in place of x. So a word can be removed by XORing it into five later ones (the method of Sam
// Russell's "Chorba").
import { wasmBytes } from "./crc32c-fold.wasm.ts";
import { wasmModule, type WasmExports, wasmPageBytes } from "./wasm-module.ts";

const wordBytes = 4;
const vectorBytes = 16;
/** A vector takes its XORs from a window of this many bytes before it. */
const spanBytes = 209 * wordBytes;

// The memory holds zeros, the message and more zeros in its first page, and the result in its second.
const messageAt = 1024;
const resultAt = wasmPageBytes;
export const foldBytesMax = wasmPageBytes - 2 * messageAt;
/** A shorter message is summed faster by tables alone. */
export const foldBytesMin = 2048;

function instantiate(): { run: WasmExports["run"]; memory: Uint8Array } | undefined {
  try {
    const { run, memory } = wasmModule(wasmBytes);
    return { run, memory: new Uint8Array(memory.buffer) };
  } catch {
    // V8 has no vector instructions on this processor.
    return undefined;
  }
}

let instance: ReturnType<typeof instantiate>;
let isInstantiated = false;

/**
 * Reduces `message` to about 840 bytes that give the same CRC: summing them from a register of 0
 * equals summing `message` from `register`. The bytes are valid until the next call. Returns
 * undefined on a processor without vector instructions.
 */
export function fold(register: number, message: Uint8Array): Uint8Array | undefined {
  if (!isInstantiated) [instance, isInstantiated] = [instantiate(), true];
  if (instance === undefined) return undefined;
  const { run, memory } = instance;
  const removed = (message.length - spanBytes) & -vectorBytes;
  const [restAt, restBytes] = [messageAt + removed, message.length - removed];
  memory.set(message, messageAt);
  for (let at = 0; at < wordBytes; at++) memory[messageAt + at]! ^= register >>> (8 * at);
  run(messageAt - spanBytes, restAt - spanBytes, messageAt);
  // The remaining bytes receive the XORs of the removed words, but are not folded any further.
  memory.copyWithin(resultAt, restAt, restAt + restBytes);
  memory.fill(0, restAt, restAt + restBytes + vectorBytes);
  run(restAt - spanBytes, restAt - spanBytes + restBytes, resultAt);
  return memory.subarray(resultAt, resultAt + restBytes);
}
