// Keeps a client certificate's common name, which is the user name in authentication by certificate.
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";

const commonNames = new WeakMap<Socket, string>();

/** Records the name of a client that was admitted. */
export function setCommonName(socket: Socket, name: string): void {
  commonNames.set(socket, name);
}

/**
 * Common name of the verified client certificate; undefined without one. Empty when it has none: that
 * still counts as an identity.
 */
export const commonNameOf = (socket: Socket): string | undefined => commonNames.get(socket);

/** The common name of an HTTP/1 request's client. */
export const clientCommonName = (request: Pick<IncomingMessage, "socket">): string | undefined =>
  commonNameOf(request.socket);
