// What a TLS server needs from node:tls, and gets from no public interface.
import type { TLSSocket } from "node:tls";

/**
 * Closes the socket at a bad record or an alert after its handshake. A socket that no `tls.Server` made
 * reports those only by a private event. Listening does no harm, so it stays on while the internals are off.
 */
export function closeOnTlsError(socket: TLSSocket): void {
  socket.on("_tlsError", () => socket.destroy());
}
