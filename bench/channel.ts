// Plain gRPC calls, for benches that make their own load.
import type { MethodPath, RequestBytes, ResponseBytes } from "../src/core/proto/index.ts";
import { callUnary, GrpcChannel, parseEndpoint } from "../src/io/grpc-client/index.ts";

const timeoutMs = 120_000;

/** A method's path without its package, such as `KV/Put`. */
type ShortName<Path = MethodPath> = Path extends `/etcdserverpb.${infer Name}` ? Name : never;
type PathOf<Name extends string> = Extract<MethodPath, `/etcdserverpb.${Name}`>;

/** One connection to `host:port`. */
export class Channel extends GrpcChannel {
  constructor(endpoint: string) {
    const endpoints = [parseEndpoint(`http://${endpoint}`)];
    super({ endpoints, dialTimeoutMs: timeoutMs, receiveBytesMax: 2 ** 30 });
  }

  /** Rejects unless the call succeeds. */
  call<Name extends ShortName>(
    method: Name,
    request: RequestBytes<PathOf<NoInfer<Name>>>,
  ): Promise<ResponseBytes<PathOf<Name>>> {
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
