// The client beside a flood. It holds a lease and a lock, and puts and gets one key at a steady rate.
import { setTimeout as sleep } from "node:timers/promises";
import { encodeUtf8 } from "../../src/base/index.ts";
import * as proto from "../../src/core/proto/index.ts";
import { callUnary, type GrpcConnection } from "../../src/io/grpc-client/index.ts";
import { dial } from "./loops.ts";

const pauseMs = 5;
const renewMs = 1000;
const lease = { ID: 1n, TTL: 3 };
/** A call that takes longer has failed, and counts with this time. */
const timeoutMs = 2000;
const key = encodeUtf8("/registry/leases/quiet");
const put = proto.encodePutRequest(proto.makePutRequest({ key, value: new Uint8Array(100) }));
const get = (key: Uint8Array): Uint8Array =>
  proto.encodeRangeRequest(proto.makeRangeRequest({ key }));

export interface Latency {
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly failures: number;
}

export class QuietClient {
  readonly #connection: GrpcConnection;
  #lockKey: Uint8Array = new Uint8Array(0);
  #renewals: NodeJS.Timeout | undefined;

  private constructor(connection: GrpcConnection) {
    this.#connection = connection;
  }

  static async start(endpoint: string): Promise<QuietClient> {
    const client = new QuietClient(await dial(endpoint));
    await client.#call("etcdserverpb.Lease/LeaseGrant", proto.encodeLeaseGrantRequest(lease));
    const lock = proto.encodeLockRequest({ name: encodeUtf8("/locks/quiet"), lease: lease.ID });
    client.#lockKey = proto.decodeLockResponse(await client.#call("v3lockpb.Lock/Lock", lock)).key;
    const path = "/etcdserverpb.Lease/LeaseKeepAlive";
    const stream = client.#connection.open({ path }, { onMessage: () => {}, onEnd: () => {} });
    const renewal = proto.encodeLeaseKeepAliveRequest(lease);
    client.#renewals = setInterval(() => stream.send(renewal), renewMs);
    return client;
  }

  /** Calls do not wait for earlier answers, so a stall counts for every call that it delays. */
  async measure(isOver: () => boolean): Promise<Latency> {
    const waits: Promise<number>[] = [];
    let failures = 0;
    const timed = async (method: string, request: Uint8Array): Promise<number> => {
      const startedMs = performance.now();
      await this.#call(`etcdserverpb.KV/${method}`, request).catch(() => failures++);
      return performance.now() - startedMs;
    };
    do {
      waits.push(waits.length % 2 === 0 ? timed("Put", put) : timed("Range", get(key)));
      await sleep(pauseMs);
    } while (!isOver());
    const sorted = (await Promise.all(waits)).toSorted((a, b) => a - b);
    const at = (share: number): number => sorted[Math.floor(share * sorted.length)]!;
    return { p50Ms: at(0.5), p99Ms: at(0.99), failures };
  }

  /** Checks the lock's key. It is attached to the lease, so this checks the lease too. */
  async lockState(): Promise<"kept" | "lost" | "unknown"> {
    const answer = await this.#call("etcdserverpb.KV/Range", get(this.#lockKey)).catch(() => {});
    if (answer === undefined) return "unknown";
    return proto.decodeRangeResponse(answer).count === 1 ? "kept" : "lost";
  }

  #call(path: string, request: Uint8Array): Promise<Uint8Array> {
    return callUnary(this.#connection, { path: `/${path}`, timeoutMs }, request);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#renewals);
    this.#connection.close();
  }
}
