// Ways to repeat a call. Each runs until its process is ended.
import { Agent, request as httpRequest } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { callUnary, GrpcConnection, parseEndpoint } from "../../src/io/grpc-client/index.ts";
import { type Answer, Connection, MiB, times } from "../../test/overload/connection.ts";

export type Run = (endpoint: string) => Promise<unknown>;
type Step = (connection: Connection, worker: number) => Promise<Answer | void>;

/** What the floods of this process have got so far. */
export const outcomes = { answered: 0, failed: 0, lastError: "" };

function count({ code, message }: Pick<Answer, "code" | "message">): void {
  if (code === 0) return void outcomes.answered++;
  outcomes.failed++;
  outcomes.lastError = message;
}

async function repeat(step: () => Promise<Pick<Answer, "code" | "message"> | void>): Promise<void> {
  for (;;) {
    const answer = await step();
    if (answer !== undefined) count(answer);
  }
}

/** Repeats `step` with a given number of connections and of concurrent calls on each. */
export const loops =
  (connections: number, workers: number, step: Step): Run =>
  (endpoint) =>
    Promise.all(
      times(connections, () => new Connection(endpoint)).flatMap((connection, at) =>
        times(workers, (worker) => repeat(() => step(connection, at * workers + worker))),
      ),
    );

export const calls =
  (path: string, request: Uint8Array): Step =>
  (connection) =>
    connection.call(path, request);

/** Sends a request, reads nothing, and cancels it after a while. */
export const abandoned =
  (path: string, request: Uint8Array, afterMs: number): Step =>
  async (connection) => {
    const stream = connection.open(path, request, { isLast: path !== "Watch/Watch" });
    await sleep(afterMs);
    stream.destroy();
  };

/** Our own client. Node's is too slow to saturate a server with small calls. */
export const dial = (endpoint: string): Promise<GrpcConnection> =>
  GrpcConnection.open(parseEndpoint(endpoint), { dialTimeoutMs: 10_000, receiveBytesMax: 4 * MiB });

const ok = { code: 0, message: "" };

/** Like `loops`, for calls with short answers. */
export const smallCalls =
  (connections: number, workers: number, path: string, make: (worker: number) => Uint8Array): Run =>
  async (endpoint) => {
    const call = { path: `/etcdserverpb.${path}` };
    const all = await Promise.all(times(connections, () => dial(endpoint)));
    const work = (worker: number): Promise<void> => {
      const [connection, request] = [all[worker % connections]!, make(worker)];
      return repeat(() =>
        callUnary(connection, call, request).then(
          () => ok,
          ({ message }: Error) => ({ code: -1, message }),
        ),
      );
    };
    return Promise.all(times(connections * workers, work));
  };

/** Posts a body to the JSON gateway repeatedly, on a given number of connections. */
export const posts =
  (connections: number, path: string, makeBody: () => object, { reads = true } = {}): Run =>
  (endpoint) => {
    const options = { method: "POST", agent: new Agent({ keepAlive: true }) };
    const body = Buffer.from(JSON.stringify(makeBody()));
    const post = (): Promise<Pick<Answer, "code" | "message">> =>
      new Promise((resolve) => {
        const request = httpRequest(`http://${endpoint}${path}`, options, (response) => {
          const { statusCode } = response;
          const answer = statusCode === 200 ? ok : { code: -1, message: `HTTP ${statusCode}` };
          response.on("end", () => resolve(answer));
          if (reads) response.resume();
        });
        request.on("error", ({ message }) => resolve({ code: -1, message })).end(body);
      });
    return Promise.all(times(connections, () => repeat(post)));
  };

export const together =
  (...runs: Run[]): Run =>
  (endpoint) =>
    Promise.all(runs.map((run) => run(endpoint)));
