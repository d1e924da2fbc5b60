// grpc-go's errors for a message that cannot be decompressed (rpc_util.go).
import { Code } from "../../core/errors/index.ts";
import type { Gunzip } from "./call-host.ts";
import type { Status } from "./status.ts";

const messages = {
  "cut short": "grpc: failed to decompress the message: unexpected EOF",
  "no gzip header": "grpc: failed to decompress the message: gzip: invalid header",
  damaged: "grpc: failed to read decompressed data: gzip: invalid checksum",
};

export function gunzipStatus(
  failure: Exclude<ReturnType<Gunzip>, Uint8Array>,
  bytesMax: number,
): Status {
  if (failure !== "too large") return { code: Code.Internal, message: messages[failure] };
  const message = `grpc: received message after decompression larger than max ${bytesMax}`;
  return { code: Code.ResourceExhausted, message };
}
