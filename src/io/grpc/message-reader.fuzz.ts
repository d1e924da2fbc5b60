// Fuzzes the message reader and the request headers. However a body is split, it must give the same
// messages, all within the size limit, or be rejected. grpc-timeout and binary metadata must give
// either a value or grpc-go's error text.
import { mutate, mutateText } from "../../../test/fuzz/mutation.ts";
import {
  assert,
  equalBytes,
  MessageReader,
  type MessageSink,
  seededRandom,
} from "../../base/index.ts";
import { parseTimeout } from "./timeout.ts";
import { binaryFault, FieldMetadata } from "./metadata.ts";

const messageBytesMax = 1000;

class RecordingSink implements MessageSink {
  text = "";
  wantsMessages = true;
  isDone = false;

  admits(length: number): boolean {
    if (length > messageBytesMax) {
      this.isDone = true;
      this.wantsMessages = false;
    }
    return !this.isDone;
  }

  onMessage(flag: number, bytes: Uint8Array, start: number, end: number): void {
    assert(end - start <= messageBytesMax && end <= bytes.length, "a message keeps its limit");
    this.text += `${flag} ${Buffer.from(bytes.subarray(start, end)).toString("latin1")};`;
  }
}

/** Reads `bytes` in pieces. `pauses` decides when the sink temporarily stops accepting messages. */
function transcript(bytes: Uint8Array, pieceBytes: () => number, pauses: () => boolean): string {
  const sink = new RecordingSink();
  const reader = new MessageReader(sink);
  for (let at = 0; at < bytes.length && !sink.isDone;) {
    const end = Math.min(bytes.length, at + pieceBytes());
    const piece = bytes.slice(at, end);
    sink.wantsMessages = !pauses();
    reader.push(piece, 0, piece.length);
    piece.fill(0xee);
    if (!sink.isDone) sink.wantsMessages = true;
    reader.drain();
    assert(reader.held <= bytes.length, "no more is kept than came");
    at = end;
  }
  if (sink.isDone) return `${sink.text}refused`;
  return `${sink.text}${reader.endsInMessage ? "in a message" : "open"}`;
}

/** Fuzzes one body and returns the outcome. Throws only on a bug. */
export function fuzzMessageReader(seed: number): string {
  const random = seededRandom(seed);
  const parts: Buffer[] = [];
  for (let count = random.below(5); count >= 0; count--) {
    const length = random.below(60);
    const prefix = Buffer.from([random.below(2), 0, 0, 0, length]);
    parts.push(prefix, Buffer.alloc(length, random.below(256)));
  }
  const bytes = mutate(random, Buffer.concat(parts));
  const whole = transcript(
    bytes,
    () => bytes.length,
    () => false,
  );
  const pieces = transcript(
    bytes,
    () => 1 + random.below(20),
    () => random.below(3) === 0,
  );
  assert(whole === pieces, `seed ${seed}: where a body is cut changes nothing`);
  return whole.slice(whole.lastIndexOf(";") + 1);
}

const timeouts = ["1S", "20M", "99999999H", "100m", "5u", "7n", "00000001S", "0S"];

/** Returns a grpc-timeout value, which is usually valid. */
export const timeoutInput = (seed: number): string => {
  const random = seededRandom(seed);
  return mutateText(random, timeouts[random.below(timeouts.length)]!, "0123456789HMSmun-+. ");
};

/** Returns a value of binary metadata, which is usually valid. */
export function binaryInput(seed: number): string {
  const random = seededRandom(seed);
  const bytes = Buffer.alloc(random.below(24), random.below(256));
  const text = bytes.toString("base64");
  const sent = random.below(2) === 0 ? text : text.replaceAll("=", "");
  return random.below(2) === 0 ? sent : mutateText(random, sent, "AZaz09+/=-_ ,");
}

export const isTimeoutAccepted = (text: string): boolean => typeof parseTimeout(text) === "number";
export const isBinaryAccepted = (value: string): boolean =>
  binaryFault("x-bin", value) === undefined;

/** Fuzzes the headers of one call and returns the outcome. Throws only on a bug. */
export function fuzzCallHead(seed: number): string {
  const timeout = parseTimeout(timeoutInput(seed));
  if (typeof timeout === "number")
    assert(timeout >= 0 && timeout <= 1e8 * 36e5, "a timeout's limits");
  const value = binaryInput(seed);
  const isSound = isBinaryAccepted(value);
  const read = new FieldMetadata([{ name: "x-bin", value, size: 0 } as never]).getBinary("x-bin");
  assert(isSound === (read !== undefined), "what is not base64 has no value");
  if (read !== undefined) {
    const again = Buffer.from(Buffer.from(read).toString("base64"), "base64");
    assert(equalBytes(again, read), "bytes survive their base64");
  }
  return `${typeof timeout === "number" ? "time" : "no time"}, ${isSound ? "bytes" : "no bytes"}`;
}
