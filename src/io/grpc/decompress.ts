// Decompresses a request, or gives grpc-go's error for it (rpc_util.go).
import { Code } from "../../core/errors/index.ts";
import type { CallHost } from "./call-host.ts";
import type { Status } from "./status.ts";

const failures = {
  "cut short": "grpc: failed to decompress the message: unexpected EOF",
  "no gzip header": "grpc: failed to decompress the message: gzip: invalid header",
  damaged: "grpc: failed to read decompressed data: gzip: invalid checksum",
};

const internal = (message: string): Status => ({ code: Code.Internal, message });

/** Takes a message whose flag byte is not 0. `encoding` is the call's, and is empty or supported. */
export function decompress(
  { gunzip, maxReceiveBytes }: CallHost,
  flag: number,
  encoding: string,
  bytes: Uint8Array,
): Uint8Array | Status {
  if (flag !== 1) return internal(`grpc: received unexpected payload format ${flag}`);
  if (encoding === "") return internal("grpc: compressed flag set with identity or empty encoding");
  const plain = gunzip!(bytes, maxReceiveBytes);
  if (typeof plain !== "string") return plain;
  if (plain !== "too large") return internal(failures[plain]);
  const message = `grpc: received message after decompression larger than max ${maxReceiveBytes}`;
  return { code: Code.ResourceExhausted, message };
}
