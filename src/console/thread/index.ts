// console/thread: runs a member's console beside it, in a worker thread. It is loaded only when needed.
export { serveConsole } from "./serve-console.ts";
