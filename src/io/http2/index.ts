// io/http2: an HTTP/2 server (RFC 9113, RFC 7541) on any duplex stream. A connection takes bytes and
// the time, and returns bytes; the server joins it to a socket. A peer's use of memory and CPU is
// bounded (docs/limits.md), and large answers do not starve small ones. Each connection writes once per
// round of the event loop. It never pushes, and never inspects or compresses payloads.
export {
  concurrentStreamsMax,
  type ConnectionHost,
  type ConnectionOptions,
  defaultConnectionOptions,
  Http2Connection,
} from "./connection.ts";
export { errorCode } from "./error-code.ts";
export { FieldList } from "./field-list.ts";
export type { FieldToSend } from "./hpack/encoder.ts";
export { HeaderField } from "./hpack/header-field.ts";
export { defaultWindowBytes } from "./frame.ts";
export { RequestHead } from "./request-head.ts";
export { type RequestListener, requestStreams } from "./request-stream.ts";
export { type DuplexStream, Http2Server, type Http2Stats } from "./server.ts";
export { Http2Stream } from "./stream.ts";
