import { isIPv6, type Socket } from "node:net";

/**
 * The remote address as Go prints it: `host:port`, or "@" for a unix socket. A dual-stack listener sees
 * IPv4 clients as IPv4-mapped IPv6.
 */
export function remoteAddressOf({ remoteAddress, remotePort }: Socket): string {
  if (remoteAddress === undefined) return "@";
  if (remoteAddress.startsWith("::ffff:") && remoteAddress.includes(".")) {
    return `${remoteAddress.slice("::ffff:".length)}:${remotePort}`;
  }
  return isIPv6(remoteAddress)
    ? `[${remoteAddress}]:${remotePort}`
    : `${remoteAddress}:${remotePort}`;
}
