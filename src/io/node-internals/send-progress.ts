// Detects that a peer is still reading while our socket is full. The kernel accepts more bytes only when a
// third of the send buffer is free, which can take half a minute on a slow link, and Node cannot query the
// buffer. Linux lists the length of each socket's send queue in /proc/net.
//
// With 10,000 sockets, one read of those lists takes about 40 ms
// of processor time, 7 ms of it on the main thread. The addon could ask a single socket (SIOCOUTQ), but a
// bundled server and other processors have no addon, so the lists would still be needed as a fallback.
import { fstatSync } from "node:fs";
import { promises as files } from "node:fs";
import type { Duplex } from "node:stream";
import { descriptorOf } from "./descriptor.ts";

/** The lists are read only on demand, with at least this pause between two reads. */
const readPauseMs = 250;
/** Shorter queues are ignored, because the peer's kernel drains them even if its program does not read. */
const queuedBytesMin = 16 * 1024;
/** A socket whose send queue is not empty, with that queue's length in hex and its inode. */
const queueLine = /^ *\d+: \S+ \S+ \w\w (?!0{8})(\w{8}):\S+ \S+ \S+ +\d+ +\d+ (\d+)/gm;

/** For each socket's inode, the bytes that the peer has not acknowledged, and how often that number has dropped. */
let queues = new Map<number, { readonly bytes: number; readonly shrinks: number }>();
let nextReadMs = 0;

/**
 * Returns a count that changes when the peer has read from a long send queue. The count comes from samples
 * that earlier calls have triggered, so call it repeatedly.
 * Without Linux or Node's internals it is always 0.
 */
export function sendProgressOf(socket: Duplex): number {
  if (process.platform !== "linux") return 0;
  const descriptor = descriptorOf(socket);
  if (descriptor < 0) return 0;
  if (performance.now() >= nextReadMs) void readQueues();
  return queues.get(fstatSync(descriptor).ino)?.shrinks ?? 0;
}

async function readQueues(): Promise<void> {
  nextReadMs = Infinity;
  // A system may lack IPv6, or hide the lists.
  const read = (name: string): Promise<string> =>
    files.readFile(`/proc/self/net/${name}`, "latin1").catch(() => "");
  const text = (await read("tcp")) + (await read("tcp6"));
  const found: typeof queues = new Map();
  for (const [, hex, inode] of text.matchAll(queueLine)) {
    const [bytes, before] = [Number.parseInt(hex!, 16), queues.get(Number(inode))];
    const shrinks = before === undefined ? 0 : before.shrinks + (bytes < before.bytes ? 1 : 0);
    if (bytes >= queuedBytesMin) found.set(Number(inode), { bytes, shrinks });
  }
  queues = found;
  nextReadMs = performance.now() + readPauseMs;
}
