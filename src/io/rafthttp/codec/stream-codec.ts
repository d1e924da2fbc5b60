// The interfaces and limits that both stream encodings share.
import { zeroId } from "../../../base/index.ts";
import { type Message, MessageType, newMessage } from "../../../core/raft/index.ts";
import type { FrameBuffer } from "./frame-buffer.ts";

/** Encodes one direction of one connection. It has state, because frames refer to earlier frames. */
export interface StreamEncoder {
  append(message: Message, frames: FrameBuffer): void;
}

export interface StreamDecoder {
  /** Takes ownership of the next chunk. Call it only after `next` has returned undefined. */
  feed(chunk: Uint8Array): void;
  /**
   * Returns the next message, or undefined if more input is needed. The message may hold views into the
   * chunks. Throws StreamError or MalformedError, after which the decoder is unusable.
   */
  next(): Message | undefined;
}

/** A malformed stream. The messages are rafthttp's. */
export class StreamError extends Error {
  override readonly name = "StreamError";
}

export const limitExceeded = (): StreamError => new StreamError("rafthttp: error limit exceeded");

/** The size limit for a message in a stream (readBytesLimit in msg_codec.go). */
export const streamMessageBytesMax = 512 * 1024 * 1024;

/**
 * Shows that a connection is alive. It has no sender, unlike every raft message (stream.go
 * linkHeartbeatMessage).
 */
export const linkHeartbeat: Message = newMessage(MessageType.MsgHeartbeat, zeroId);

export const isLinkHeartbeat = (message: Message): boolean =>
  message.type === MessageType.MsgHeartbeat && message.from === zeroId && message.to === zeroId;
