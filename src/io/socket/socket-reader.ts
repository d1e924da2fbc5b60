// Reading without garbage: every plain TCP or unix socket reads into one buffer that all share,
// since what is read is used before the next read. Measured on Node 26: an allocation of 64 KiB and
// the readable stream's machinery less for each read.
import { Socket } from "node:net";
import type { Duplex } from "node:stream";

const sharedBytes = 64 * 1024;
/** Not a Buffer, whose views are made by Node's own JavaScript around V8's. */
let shared: Uint8Array | undefined;

/** Receives bytes[0, length), borrowed until it returns. */
type OnBytes = (bytes: Uint8Array, length: number) => void;

/** What node:net keeps in a socket: its handle, and the server that counts it. */
interface HandleOwner {
  _handle: unknown;
  _server: unknown;
}

/**
 * Begins to read. Returns the stream to write to and to close: the same one, or for a plain socket
 * that nobody has read from, a new one on its handle.
 */
export function beginReading(duplex: Duplex, onBytes: OnBytes): Duplex {
  const adopted = adoptSocket(duplex, onBytes);
  if (adopted !== undefined) return adopted;
  duplex.on("data", (bytes: Buffer) => onBytes(bytes, bytes.length));
  duplex.resume();
  return duplex;
}

/** Moves the connection to a new socket, if it can. The old one is left without it. */
export function adoptSocket(duplex: Duplex, onBytes: OnBytes): Socket | undefined {
  // A TLSSocket is a Socket too, but its bytes come from its own decoder.
  if (Object.getPrototypeOf(duplex) !== Socket.prototype) return undefined;
  // Bun cannot make a socket from the handle of another.
  if ("bun" in process.versions) return undefined;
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
