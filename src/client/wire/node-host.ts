// The outside world on Node.
import {
  after,
  type ConnectionOptions,
  GrpcConnection,
  nowMs,
} from "../../io/grpc-client/index.ts";
import type { ClientHost } from "./host.ts";

export function nodeHost(options: ConnectionOptions): ClientHost {
  let { keepalive } = options;
  return {
    nowMs,
    after,
    chance: () => Math.random(),
    dial: (endpoint) =>
      GrpcConnection.open(endpoint, {
        ...options,
        keepalive,
        // What stands between us and the cluster may bear fewer pings than etcd does (grpc-go does the same).
        onTooManyPings: () => {
          if (keepalive !== undefined) keepalive = { ...keepalive, timeMs: 2 * keepalive.timeMs };
        },
      }),
  };
}
