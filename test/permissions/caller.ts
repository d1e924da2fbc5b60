// Calls any method of etcd's API by its name, on Go's etcd or ours.
import { type ClientHttp2Session, connect, constants, type IncomingHttpHeaders } from "node:http2";
import { serviceDescriptors } from "../../src/core/proto/index.ts";
import { fromJson } from "../../src/server/gateway/from-json.ts";

/** A method's name, and a request in the JSON of the gateway. */
export type Call = readonly [method: string, request: object];

/** The first message of an answer, or else the status that ended the call. */
export type Answer = Uint8Array | string;

/** Without gRPC's health service, which has a `Watch` of its own. */
export const methods = new Map(
  Object.values(serviceDescriptors)
    .flat()
    .filter(({ path }) => !path.startsWith("/grpc.health."))
    .map((method) => [method.name, method]),
);

const prefixBytes = 5;

export class Caller implements Disposable {
  readonly #session: ClientHttp2Session;

  constructor(url: string) {
    this.#session = connect(url);
  }

  ask([name, request]: Call, token: string | undefined): Promise<Answer> {
    const { path, request: type, requestStream, responseStream } = methods.get(name)!;
    const message = fromJson(type, Buffer.from(JSON.stringify(request)));
    const frame = Buffer.concat([Buffer.alloc(prefixBytes), message]);
    frame.writeUInt32BE(message.length, 1);
    const stream = this.#session.request({
      ":method": "POST",
      ":path": path,
      "content-type": "application/grpc",
      te: "trailers",
      ...(token !== undefined && { token }),
    });
    if (requestStream) stream.write(frame);
    else stream.end(frame);
    return new Promise((resolve, reject) => {
      let body = Buffer.alloc(0);
      const onHeaders = (headers: IncomingHttpHeaders): void => {
        const { "grpc-status": code, "grpc-message": text = "" } = headers;
        if (code === undefined || (code === "0" && !responseStream)) return;
        resolve(`${String(code)} ${decodeURIComponent(String(text))}`.trim());
        if (requestStream) stream.end();
      };
      stream.on("response", onHeaders).on("trailers", onHeaders).on("error", reject);
      stream.on("close", () => reject(new Error(`${name} ended without an answer`)));
      stream.on("data", (chunk: Buffer) => {
        body = Buffer.concat([body, chunk]);
        const end = body.length < prefixBytes ? Infinity : prefixBytes + body.readUInt32BE(1);
        if (body.length < end) return;
        resolve(body.subarray(prefixBytes, end));
        if (responseStream) stream.close(constants.NGHTTP2_CANCEL);
      });
    });
  }

  [Symbol.dispose](): void {
    this.#session.destroy();
  }
}
