// Reads all sockets into one shared buffer, since each read is consumed before the next. That saves an
// allocation and the readable stream's work for each read.
import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { usesNodeInternals } from "./switch.ts";

const sharedBytes = 64 * 1024;
/** A plain Uint8Array, because Buffer's `subarray` adds a slower JavaScript layer. */
let shared: Uint8Array | undefined;
const tlsRecordBytesMax = 16 * 1024;
let sharedDecrypted: Uint8Array | undefined;

/** Receives bytes[0, length), borrowed until it returns. */
type OnBytes = (bytes: Uint8Array, length: number) => void;

/** What node:net keeps in a socket: its handle, and the server that counts it. */
interface HandleOwner {
  _handle: unknown;
  _server: unknown;
}

interface TlsHandle {
  useUserBuffer?(buffer: Uint8Array): void;
}

/**
 * Begins to read. Returns the stream to write to and to close: the same one, or for a plain socket
 * that nobody has read from, a new one on its handle.
 */
export function beginReading(duplex: Duplex, onBytes: OnBytes): Duplex {
  const adopted = adoptSocket(duplex, onBytes);
  if (adopted !== undefined) return adopted;
  duplex.on("data", (bytes: Buffer) => onBytes(bytes, bytes.length));
  decryptIntoShared(duplex, onBytes);
  duplex.resume();
  return duplex;
}

/**
 * Gives a TLS socket the `onread` option, which node:tls offers only to sockets that it dials. Returns false,
 * and leaves it to its `data` events, if bytes wait in its stream, or if Node keeps the option elsewhere.
 */
export function decryptIntoShared(duplex: Duplex, onBytes: OnBytes): boolean {
  if (!usesNodeInternals() || !("encrypted" in duplex) || duplex.readableLength > 0) return false;
  const symbols = Object.getOwnPropertySymbols(duplex);
  const buffer = symbols.find(({ description }) => description === "kBuffer");
  const callback = symbols.find(({ description }) => description === "kBufferCb");
  const handle = (duplex as unknown as HandleOwner)._handle as TlsHandle | null;
  if (buffer === undefined || callback === undefined || handle?.useUserBuffer === undefined)
    return false;
  sharedDecrypted ??= new Uint8Array(tlsRecordBytesMax);
  Object.assign(duplex, {
    [buffer]: sharedDecrypted,
    [callback]: (length: number, bytes: Uint8Array): void => onBytes(bytes, length),
  });
  handle.useUserBuffer(sharedDecrypted);
  return true;
}

/** Moves the connection to a new socket, if it can. The old one is left without it. */
export function adoptSocket(duplex: Duplex, onBytes: OnBytes): Socket | undefined {
  if (!usesNodeInternals()) return undefined;
  // A TLSSocket is a Socket too, but its bytes come from its own decoder.
  if (Object.getPrototypeOf(duplex) !== Socket.prototype) return undefined;
  const owner = duplex as unknown as HandleOwner;
  const handle = owner._handle;
  if (handle === null || handle === undefined || duplex.readableLength > 0) return undefined;
  owner._handle = null;
  const server = owner._server;
  owner._server = null;
  shared ??= new Uint8Array(sharedBytes);
  const onread = {
    buffer: shared,
    callback: (length: number, bytes: Uint8Array): boolean => {
      onBytes(bytes, length);
      return true;
    },
  };
  // `handle` is how node:net itself makes accepted sockets; its types leave it out.
  const options: object = { handle, readable: true, writable: true, onread };
  const socket = new Socket(options);
  (socket as unknown as HandleOwner)._server = server;
  socket.read(0);
  return socket;
}

/** Whether a finished write leaves the bytes it was given to their owner. */
export const copiesOnWrite = (duplex: Duplex): boolean => duplex instanceof Socket;
