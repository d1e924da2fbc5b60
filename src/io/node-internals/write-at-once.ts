import { writeSync } from "node:fs";
import type { Duplex } from "node:stream";
import { descriptorOf } from "./descriptor.ts";

/**
 * Writes bytes straight to the kernel, without the overhead of `socket.write`. Returns what the caller
 * must still write through the stream, or undefined if all was sent. It writes nothing with TLS, while
 * earlier bytes are queued, or if the socket has no descriptor (Windows).
 */
export function writeAtOnce(socket: Duplex, bytes: Uint8Array): Uint8Array | undefined {
  if ("encrypted" in socket || !socket.writable || socket.writableLength > 0) return bytes;
  const descriptor = descriptorOf(socket);
  if (descriptor < 0) return bytes;
  try {
    const written = writeSync(descriptor, bytes, 0, bytes.length);
    return written === bytes.length ? undefined : bytes.subarray(written);
  } catch {
    // The socket is full or broken. The stream then waits, or reports the error.
    return bytes;
  }
}
