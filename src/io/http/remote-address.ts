import { existsSync } from "node:fs";
import type { Socket } from "node:net";
import { dirname } from "node:path";
import { errnoTexts, joinHostPort } from "../../base/index.ts";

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
  return joinHostPort(host, port!);
}

/** Where to listen. Port 0 takes a free one. A unix socket left by a dead process is replaced. */
export type ListenAddress =
  | { readonly host: string; readonly port: number; readonly reusePort?: boolean }
  | { readonly path: string };

/** A listen error with Go's text and Node's code. */
export function listenError(address: ListenAddress, error: NodeJS.ErrnoException): Error {
  const isUnix = "path" in address;
  // libuv reports a missing folder as EACCES.
  const isNowhere = isUnix && error.code === "EACCES" && !existsSync(dirname(address.path));
  const code = isNowhere ? "ENOENT" : String(error.code);
  const why = errnoTexts[code];
  if (why === undefined) return error;
  const where = isUnix ? `unix ${address.path}` : `tcp ${joinHostPort(address.host, address.port)}`;
  const wrapped = new Error(`listen ${where}: bind: ${why}`, { cause: error });
  return Object.assign(wrapped, { code });
}
