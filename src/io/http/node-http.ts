// The parts of node:http that we use. A normal import reads every export, and WebSocket alone loads 15
// MB.
export const { Agent, createServer, IncomingMessage, request, STATUS_CODES } =
  process.getBuiltinModule("node:http");
