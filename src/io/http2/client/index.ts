// io/http2/client: the client side of an HTTP/2 connection, without sockets or timers. It obeys the
// server's windows and stream limit, and writes once per round of the event loop. Each stream ends
// exactly once and reports whether the server had begun it.
export { ClientConnection } from "./client-connection.ts";
export { ClientStream } from "./client-stream.ts";
export { errorCode } from "../error-code.ts";
export type { HeaderField } from "../hpack/header-field.ts";
export { RequestFields } from "./request-sender.ts";
export { recycleChunks } from "../output-buffer.ts";
