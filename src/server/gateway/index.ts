// server/gateway: etcd's API as JSON over HTTP and WebSocket, on the gRPC handlers. Paths, JSON,
// statuses and texts match grpc-gateway. A body's size is checked before parsing, and bad input ends
// only its own call. The generated descriptors define each method's messages.
// etcd's gateway dials its own gRPC port instead, which costs a second connection and a second encoding.
export { Gateway } from "./gateway.ts";
export { HttpExchange, PlainExchange } from "./http-exchange.ts";
export { openApi } from "./open-api.ts";
export { routes } from "./routes.ts";
export { serveWebSocket } from "./websocket.ts";
