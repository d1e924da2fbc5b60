// testing/command: `quorate test-server`, for tests in any language. The server is ready before the
// test command starts, and stops when that exits. The command's exit code is passed on.
export { runTestServer } from "./test-server.ts";
