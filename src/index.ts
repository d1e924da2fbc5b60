// quorate: runs a server in this process. Options are etcd's flags under the same names, and stopping
// releases all resources. See `quorate/client` for the client and `quorate/testing` for test servers.
export {
  type Flags,
  type RunningServer,
  type ServerOptions,
  startServer,
} from "./in-process/index.ts";
