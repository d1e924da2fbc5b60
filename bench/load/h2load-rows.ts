// Rows for h2load. It repeats one prepared request, so the load costs less than either server.
import type { Goal } from "./sample.ts";

export interface H2loadRow {
  readonly name: string;
  readonly group: string;
  readonly request: "put" | "get" | "serializable get";
  /** Connections, and requests in flight on each. */
  readonly clients: readonly [connections: number, streams: number];
  /** Size of a put's value, if not the usual one. */
  readonly valueBytes?: number;
  /** Plain gRPC when absent. */
  readonly by?: "TLS" | "TLS on HTTP's port" | "token" | "JSON";
  /** Which of three members takes the load. One member runs alone when absent. */
  readonly at?: "leader" | "follower";
  readonly goals: readonly Goal[];
}

export const usualValueBytes = 256;

const rate = (atLeast: number): Goal => ({ figure: "requestsPerSecond", atLeast });
const cpu = (atMost: number): Goal => ({ figure: "cpuMicroseconds", atMost, own: true });

const alone = { group: "alone", clients: [50, 20] } as const;
const three = { ...alone, group: "three", at: "leader" } as const;
const few = { group: "few", request: "put" } as const;
const tls = { ...alone, group: "protocols", by: "TLS", goals: [rate(5)] } as const;

export const h2loadRows: readonly H2loadRow[] = [
  { ...alone, name: "put", request: "put", goals: [rate(5), cpu(8)] },
  { ...alone, name: "get", request: "get", goals: [rate(7), cpu(3)] },
  { ...alone, name: "serializable", request: "serializable get", goals: [rate(7), cpu(3)] },
  { ...three, name: "three-put", request: "put", goals: [rate(4)] },
  { ...three, name: "follower-get", request: "get", at: "follower", goals: [rate(5)] },
  { ...tls, name: "get-json", request: "get", by: "JSON", clients: [50, 1], goals: [rate(4)] },
  { ...tls, name: "put-tls", request: "put" },
  { ...tls, name: "get-tls", request: "get" },
  { ...tls, name: "get-tls-one-port", request: "get", by: "TLS on HTTP's port", goals: [] },
  { ...tls, name: "serializable-tls", request: "serializable get" },
  { ...tls, name: "get-token", request: "get", by: "token", goals: [] },
  { ...few, name: "put-1x1", clients: [1, 1], goals: [rate(2)] },
  { ...few, name: "put-10x1", clients: [10, 1], goals: [] },
  { ...few, name: "put-10x10", clients: [10, 10], goals: [rate(3)] },
  { ...few, name: "three-put-1x1", at: "leader", clients: [1, 1], goals: [rate(1)] },
  { ...few, name: "three-put-10x1", at: "leader", clients: [10, 1], goals: [] },
  { ...few, name: "three-put-10x10", at: "leader", clients: [10, 10], goals: [rate(3)] },
  { ...few, name: "follower-get-2x1", request: "get", at: "follower", clients: [2, 1], goals: [] },
  { ...few, name: "three-put-20k", at: "leader", clients: [10, 10], valueBytes: 20_000, goals: [] },
];

export const titleOf = ({
  request,
  by,
  at,
  clients,
  valueBytes = usualValueBytes,
}: H2loadRow): string =>
  [`${request} of ${valueBytes} B`, by, at && `${at} of three`, `-c ${clients[0]} -m ${clients[1]}`]
    .filter(Boolean)
    .join(", ");
