// Plain gRPC calls, for benches that make their own load.
import { callUnary, GrpcChannel, parseEndpoint } from "../src/io/grpc-client/index.ts";

const timeoutMs = 120_000;

/** One connection to `host:port`. */
export class Channel extends GrpcChannel {
  constructor(endpoint: string) {
    const endpoints = [parseEndpoint(`http://${endpoint}`)];
    super({ endpoints, dialTimeoutMs: timeoutMs, receiveBytesMax: 2 ** 30 });
  }

  /** `method` is written as `KV/Put`. Rejects unless the call succeeds. */
  call(method: string, request: Uint8Array): Promise<Uint8Array> {
    return callUnary(this, { path: `/etcdserverpb.${method}`, timeoutMs }, request);
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/** Calls `work` for 0 to `count - 1`, at most `width` at a time. */
export async function inParallel(
  count: number,
  width: number,
  work: (at: number) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: width }, worker));
}
