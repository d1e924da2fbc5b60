// A lease kept alive: renewed when a third of its time has gone, until the server has it no more.
import { methods } from "../../../client/wire/index.ts";
import type { LeaseKeepAliveResponse } from "../../../core/proto/index.ts";
import type { Client } from "./client.ts";
import { pause } from "./pause.ts";

/** How long a lease is assumed alive before the server has answered once. */
const firstAnswerMs = 5000;
const againMs = 500;

/** One renewal; its time to live is 0 when the lease is gone. */
export async function renewOnce(
  { wire }: Client,
  id: bigint,
  options: { readonly timeoutMs?: number; readonly signal?: AbortSignal | undefined } = {},
): Promise<LeaseKeepAliveResponse> {
  const stream = wire.stream(methods.leaseKeepAlive, options);
  stream.send({ ID: id });
  for await (const answer of stream) return answer;
  throw new Error("the stream ended without an answer");
}

/** Yields each renewal. Ends when the lease is gone, or after one TTL without an answer. */
export async function* renewals(
  client: Client,
  id: bigint,
  signal?: AbortSignal,
): AsyncGenerator<LeaseKeepAliveResponse, void, undefined> {
  let endsMs = performance.now() + firstAnswerMs;
  while (signal?.aborted !== true && performance.now() < endsMs) {
    const timeoutMs = Math.max(1, endsMs - performance.now());
    const answer = await renewOnce(client, id, { timeoutMs, signal }).catch(() => undefined);
    if (answer === undefined) {
      await pause(againMs, signal);
      continue;
    }
    if (answer.TTL <= 0) return;
    endsMs = performance.now() + answer.TTL * 1000;
    yield answer;
    await pause((answer.TTL * 1000) / 3, signal);
  }
}

/** Aborted when the lease is lost. It is renewed until `signal` is given. */
export function keepAlive(client: Client, id: bigint, signal: AbortSignal): AbortSignal {
  const lost = new AbortController();
  const renew = async (): Promise<void> => {
    for await (const _ of renewals(client, id, signal)) if (signal.aborted) return;
    lost.abort();
  };
  void renew();
  return lost.signal;
}
