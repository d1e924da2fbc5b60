// testing/command: `quorate test-server`, for tests in any language. The server is ready before the
// command starts, and stops when it ends. The command's exit code is passed on.
export { runTestServer } from "./test-server.ts";
