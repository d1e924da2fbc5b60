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
        // A proxy on the way may tolerate fewer pings than etcd. grpc-go backs off too.
        onTooManyPings: () => {
          if (keepalive !== undefined) keepalive = { ...keepalive, timeMs: 2 * keepalive.timeMs };
        },
      }),
  };
}
