// A call with one request and one response, as a promise.
import { ownBytes } from "../../base/index.ts";
import { Code, EtcdError } from "../../core/errors/index.ts";
import type { CallRequest } from "./stream-call.ts";
import type { GrpcChannel } from "./channel.ts";

/** Resolves with a copy of the response. Rejects with an EtcdError that has the server's status. */
export function callUnary(
  channel: Pick<GrpcChannel, "open">,
  request: CallRequest,
  message: Uint8Array,
): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    let answer: Uint8Array | undefined = undefined;
    const call = channel.open(request, {
      onMessage: (bytes) => (answer = ownBytes(bytes)),
      onEnd: (status) => {
        if (status.code === Code.OK && answer !== undefined) return resolve(answer);
        const why = status.code === Code.OK ? "the response contains no message" : status.message;
        const code = status.code === Code.OK ? Code.Internal : (status.code as Code);
        reject(new EtcdError(code, why));
      },
    });
    call.sendLast(message);
  });
}
