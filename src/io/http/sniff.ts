// One port, two protocols: the first three bytes decide. No HTTP/1 method begins with "PRI", and
// RFC 9113 §3.4 chose the preface so that it never will.
import type { Duplex } from "node:stream";

export type Protocol = "http1" | "http2";

const preface = [0x50, 0x52, 0x49];

/** Returns the protocol that these bytes begin, or undefined if more bytes are needed. */
export function protocolOf(bytes: Uint8Array): Protocol | undefined {
  for (const [at, expected] of preface.entries()) {
    if (at >= bytes.length) return undefined;
    if (bytes[at] !== expected) return "http1";
  }
  return "http2";
}

/** The first byte of a TLS connection: a handshake record (RFC 8446 §5.1). */
const handshakeRecord = 0x16;

/**
 * Reads until the protocol is known, and passes on the bytes read. The stream is then paused and
 * otherwise untouched. A stream that sends nothing for `timeoutMs` is destroyed.
 */
export function sniff(
  stream: Duplex,
  timeoutMs: number,
  decided: (protocol: Protocol, first: Uint8Array) => void,
): void {
  let first: Uint8Array = new Uint8Array(0);
  readFirst(stream, timeoutMs, (chunk) => {
    first = first.length === 0 ? chunk : Buffer.concat([first, chunk]);
    const protocol = protocolOf(first);
    return protocol === undefined ? undefined : () => decided(protocol, first);
  });
}

/** Like `sniff`, for a port that takes both TLS and clear text. The bytes read are put back. */
export function sniffTls(
  stream: Duplex,
  timeoutMs: number,
  decided: (isTls: boolean) => void,
): void {
  readFirst(stream, timeoutMs, (chunk) => () => {
    stream.unshift(chunk);
    decided(chunk[0] === handshakeRecord);
  });
}

/** Passes chunks to a callback until it returns an action. Then stops reading and runs the action. */
function readFirst(
  stream: Duplex,
  timeoutMs: number,
  decide: (chunk: Buffer) => (() => void) | undefined,
): void {
  const giveUp = (): void => void stream.destroy();
  const timer = setTimeout(giveUp, timeoutMs);
  const stop = (): void => {
    clearTimeout(timer);
    stream.off("readable", read);
    stream.off("end", giveUp);
    stream.off("error", giveUp);
    stream.off("close", stop);
  };
  const read = (): void => {
    const chunk = stream.read() as Buffer | null;
    if (chunk === null) return;
    const act = decide(chunk);
    if (act === undefined) return;
    stop();
    act();
  };
  stream.on("readable", read);
  stream.on("end", giveUp);
  stream.on("error", giveUp);
  stream.on("close", stop);
}
