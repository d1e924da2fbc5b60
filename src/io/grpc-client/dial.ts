// Opens sockets to endpoints.
import { connect, isIP, type LookupFunction, type Socket } from "node:net";
import { lookupFrom } from "../dns/index.ts";
import type { ClientTls } from "../http/index.ts";
import { connectTls } from "../x509/index.ts";
import type { Endpoint } from "../../base/index.ts";
import { after } from "./timers.ts";

/** Receives bytes[0, length), borrowed until it returns. */
export type OnBytes = (bytes: Uint8Array, length: number) => void;

/** Data is consumed before the next read, so all sockets without TLS share one buffer. */
const sharedBytes = 64 * 1024;
let shared: Buffer | undefined;

export interface DialOptions {
  readonly tls: ClientTls | undefined;
  readonly timeoutMs: number;
  /** An abort destroys the socket. */
  readonly signal?: AbortSignal | undefined;
  /** The index of the first resolved address to try. It wraps around. Default: 0. */
  readonly firstAddress?: number | undefined;
}

type Target = Endpoint["address"] & { readonly lookup: LookupFunction };

/** Opens a connection that is ready for HTTP/2; `timeoutMs` includes the TLS handshake. */
export function dial(
  endpoint: Endpoint,
  { tls, timeoutMs, signal, firstAddress = 0 }: DialOptions,
  onBytes: OnBytes,
): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const isTls =
      endpoint.security === "required" || (endpoint.security === "optional" && tls !== undefined);
    signal?.throwIfAborted();
    const target = { ...endpoint.address, lookup: lookupFrom(firstAddress) };
    const socket = isTls ? dialTls(target, tls, onBytes) : dialPlain(target, onBytes);
    signal?.addEventListener("abort", () => socket.destroy(new Error("the dial was canceled")));
    socket.setNoDelay(true);
    const cancelTimer = after(timeoutMs, () => socket.destroy(new Error("i/o timeout")));
    const failed = (error: Error): void => {
      cancelTimer();
      reject(error);
    };
    socket.once("error", failed);
    socket.once(isTls ? "secureConnect" : "connect", () => {
      if (socket.destroyed) return;
      cancelTimer();
      socket.off("error", failed);
      resolve(socket);
    });
  });
}

function dialPlain(address: Target, onBytes: OnBytes): Socket {
  const buffer = (shared ??= Buffer.allocUnsafeSlow(sharedBytes));
  const callback = (length: number): boolean => {
    onBytes(buffer, length);
    return true;
  };
  return connect({ ...address, onread: { buffer, callback } });
}

function dialTls(address: Target, tls: ClientTls | undefined, onBytes: OnBytes): Socket {
  // A unix socket has no host name to check the certificate against.
  const name = "path" in address ? { host: "localhost" } : serverNameOf(address.host);
  const socket = connectTls({ ...name, ...tls?.(), ...address, ALPNProtocols: ["h2"] });
  socket.on("data", (bytes: Buffer) => onBytes(bytes, bytes.length));
  return socket;
}

/** Node sends no SNI unless it is given a name. RFC 6066 allows no address there, and no final dot. */
const serverNameOf = (host: string): { servername?: string } =>
  isIP(host) === 0 ? { servername: host.replace(/\.$/, "") } : {};
