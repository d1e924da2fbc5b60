// io/http2: an HTTP/2 server (RFC 9113, RFC 7541) on any duplex stream. A connection is a state
// machine that takes bytes and the time, and returns bytes, and the server attaches it to a socket.
// The memory and CPU time that a peer can use are bounded (docs/reference/limits.md), and large responses do
// not starve small ones. Each connection writes once per iteration of the event loop. The server
// never pushes, and never inspects or compresses payloads.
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
