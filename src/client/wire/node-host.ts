// Time, randomness and connections on Node.
import {
  after,
  type ConnectionOptions,
  GrpcConnection,
  nowMs,
} from "../../io/grpc-client/index.ts";
import type { Host } from "./host.ts";

export function nodeHost(options: ConnectionOptions): Host {
  let { keepalive } = options;
  const dialCounts = new WeakMap<object, number>();
  return {
    nowMs,
    after,
    random: () => Math.random(),
    dial: (endpoint, signal) => {
      // Each dial begins with another address of the name, in case the last one was silent.
      const firstAddress = dialCounts.get(endpoint) ?? 0;
      dialCounts.set(endpoint, firstAddress + 1);
      return GrpcConnection.open(endpoint, {
        ...options,
        keepalive,
        signal,
        firstAddress,
        // A proxy on the way may tolerate fewer pings than etcd. grpc-go backs off too.
        onTooManyPings: () => {
          if (keepalive !== undefined) keepalive = { ...keepalive, timeMs: 2 * keepalive.timeMs };
        },
      });
    },
  };
}
