import { isIPv6, type Socket } from "node:net";

export const remoteAddressOf = (socket: Socket): string =>
  addressText(socket.remoteAddress, socket.remotePort);
export const localAddressOf = (socket: Socket): string =>
  addressText(socket.localAddress, socket.localPort);

/**
 * An address as Go prints it: `host:port`, or "@" for a unix socket. A dual-stack listener sees
 * IPv4 clients as IPv4-mapped IPv6.
 */
function addressText(host: string | undefined, port: number | undefined): string {
  if (host === undefined) return "@";
  if (host.startsWith("::ffff:") && host.includes("."))
    return `${host.slice("::ffff:".length)}:${port}`;
  return isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`;
}
