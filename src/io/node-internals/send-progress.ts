// Sees that a peer reads while our socket is full. The system takes more only when a third of the socket's
// buffer is free, which can take half a minute on a narrow link, and Node cannot ask how full that is.
// Linux lists it for each socket in /proc/net. With 10,000 sockets, one read of those lists takes about 40 ms
// of processor time, 7 ms of it on the main thread. The addon could ask a single socket (SIOCOUTQ), but a
// bundled server and other processors have no addon, so the lists would have to stay as a second way.
import { fstatSync } from "node:fs";
import { promises as files } from "node:fs";
import type { Duplex } from "node:stream";
import { descriptorOf } from "./descriptor.ts";

/** The lists are read only when somebody asks, and with this pause between two reads. */
const readPauseMs = 250;
/** A shorter queue comes and goes even if only the peer's system is alive. */
const queuedBytesMin = 16 * 1024;
/** A socket whose send queue is not empty, with that queue's length in hex and its inode. */
const queueLine = /^ *\d+: \S+ \S+ \w\w (?!0{8})(\w{8}):\S+ \S+ \S+ +\d+ +\d+ (\d+)/gm;

/** By inode: the bytes that the peer has not acknowledged, and how often they were found to be fewer. */
let queues = new Map<number, { readonly bytes: number; readonly shrinks: number }>();
let nextReadMs = 0;

/**
 * Returns a count that changes when the peer has taken bytes from a long queue. It tells of the time between
 * earlier calls, so ask repeatedly. Without Linux or Node's internals it is always 0.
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
