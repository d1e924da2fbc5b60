import { writeSync } from "node:fs";
import type { Duplex } from "node:stream";
import { usesNodeInternals } from "./switch.ts";

interface SocketInternals {
  readonly encrypted?: boolean;
  readonly _handle?: { readonly fd?: number } | null;
}

/**
 * Writes bytes straight to the kernel, without the overhead of `socket.write`. Returns what the caller
 * must still write through the stream, or undefined if all was sent. It writes nothing with TLS, while
 * earlier bytes are queued, or if the socket has no descriptor (Windows).
 */
export function writeAtOnce(socket: Duplex, bytes: Uint8Array): Uint8Array | undefined {
  if (!usesNodeInternals()) return bytes;
  const { encrypted, _handle: handle } = socket as SocketInternals;
  if (encrypted === true || !socket.writable || socket.writableLength > 0) return bytes;
  const descriptor = handle?.fd ?? -1;
  if (descriptor < 0) return bytes;
  try {
    const written = writeSync(descriptor, bytes, 0, bytes.length);
    return written === bytes.length ? undefined : bytes.subarray(written);
  } catch {
    // The socket is full or broken. The stream then waits, or reports the error.
    return bytes;
  }
}
