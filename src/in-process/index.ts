// in-process: a member inside another program, without signals, exit codes or environment
// variables. Its types are public, so they must not refer to the server's internals.
export { type Flags, type RunningServer, type ServerOptions, startServer } from "./start-server.ts";
