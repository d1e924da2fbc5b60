// Reads a client certificate's common name, which is the user name in authentication by certificate.
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { namesOf } from "./host-names.ts";

/**
 * Common name of the verified client certificate; undefined without one. Empty when it has none: that
 * still counts as an identity.
 */
export function commonNameOf(socket: Socket): string | undefined {
  if (!isTls(socket) || !socket.authorized) return undefined;
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return undefined;
  return namesOf(certificate).commonName;
}

const isTls = (socket: Socket): socket is TLSSocket =>
  (socket as Partial<TLSSocket>).encrypted === true;

/** The common name of an HTTP/1 request's client. */
export const clientCommonName = (request: Pick<IncomingMessage, "socket">): string | undefined =>
  commonNameOf(request.socket);
