// server/gateway: serves etcd's API as JSON over HTTP and WebSocket. It calls the gRPC handlers
// directly, whereas etcd's gateway dials its own gRPC port, which costs a second connection and a
// second encoding. Paths, JSON, status codes and error texts match grpc-gateway's, and the
// generated descriptors define each method's messages. A body's size is checked before it is
// parsed, and invalid input fails only its own request.
export { Gateway } from "./gateway.ts";
export { HttpExchange, PlainExchange } from "./http-exchange.ts";
export { openApi } from "./open-api.ts";
export { routes } from "./routes.ts";
export { serveWebSocket } from "./websocket.ts";
