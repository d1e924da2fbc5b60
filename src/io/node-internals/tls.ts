// The part of node:tls that a TLS server needs, and that has no public interface.
import type { TLSSocket } from "node:tls";

/**
 * Closes the socket if it receives a bad record or an alert after its handshake. A socket that was not created
 * by a `tls.Server` reports these only through a private event. The listener is harmless, so it is added even
 * while the internals are off.
 */
export function closeOnTlsError(socket: TLSSocket): void {
  socket.on("_tlsError", () => socket.destroy());
}
