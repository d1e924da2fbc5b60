// io/http2/client: the client side of an HTTP/2 connection, without sockets or timers. It respects
// the server's flow-control windows and stream limit, and writes once per iteration of the event
// loop. Each stream ends exactly once, and reports whether the server had started to process it.
export { ClientConnection } from "./client-connection.ts";
export { ClientStream } from "./client-stream.ts";
export { errorCode } from "../error-code.ts";
export type { HeaderField } from "../hpack/header-field.ts";
export { RequestFields } from "./request-sender.ts";
export { recycleChunks } from "../output-buffer.ts";
