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

/** Receives the first `length` bytes of `bytes`. They are valid only until it returns. */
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
 * Starts reading, and returns the stream that the caller must write to and close from now on. A plain
 * socket that nobody has read from is replaced by a new one on the same handle. Other streams are kept.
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
 * Gives a TLS socket the `onread` option, which node:tls offers only for outgoing connections. Returns
 * false if the stream has buffered bytes, or if this version of Node stores the option differently. The socket
 * then continues to emit `data` events.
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

/** Moves the connection's handle to a new socket that reads into the shared buffer. Returns undefined if it cannot. */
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
  // node:net itself creates accepted sockets with the `handle` option, but its types do not declare it.
  const options: object = { handle, readable: true, writable: true, onread };
  const socket = new Socket(options);
  (socket as unknown as HandleOwner)._server = server;
  socket.read(0);
  return socket;
}

/** Returns true if the stream keeps no reference to written bytes once the write has finished. */
export const copiesOnWrite = (duplex: Duplex): boolean => duplex instanceof Socket;
