// The byte layout of frames (RFC 9113 §4, §6): the 9-byte header, and the small frames that we write.
import { writeUint32BE } from "../../base/index.ts";

export const frameType = {
  data: 0,
  headers: 1,
  priority: 2,
  rstStream: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

export const frameFlag = { endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 32 } as const;

export const setting = {
  headerTableSize: 1,
  enablePush: 2,
  maxConcurrentStreams: 3,
  initialWindowSize: 4,
  maxFrameSize: 5,
  maxHeaderListSize: 6,
} as const;

export const frameHeaderBytes = 9;
/** The largest payload that we send or accept. It is the default of SETTINGS_MAX_FRAME_SIZE. */
export const framePayloadBytesMax = 16_384;
export const windowBytesMax = 0x7fff_ffff;
/** The initial window of streams and of the connection (RFC 9113 §6.9.2). */
export const defaultWindowBytes = 65_535;

const prefaceText = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
/** RFC 9113 §3.4: the first 24 bytes a client sends. */
export const clientPreface: Uint8Array = Uint8Array.from(prefaceText, (c) => c.charCodeAt(0));

/** The 31 bits of a stream id or an increment; the reserved bit is dropped. */
export const readUint31 = (bytes: Uint8Array, at: number): number =>
  ((bytes[at]! & 0x7f) << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;

/** Writes a frame header at `at` and returns where the payload begins. */
export function writeFrameHeader(
  bytes: Uint8Array,
  at: number,
  length: number,
  type: number,
  flags: number,
  streamId: number,
): number {
  bytes[at] = length >>> 16;
  bytes[at + 1] = length >>> 8;
  bytes[at + 2] = length;
  bytes[at + 3] = type;
  bytes[at + 4] = flags;
  writeUint32BE(streamId, bytes, at + 5);
  return at + 9;
}
