// Acquires the lock or leadership of `lock` and `elect`, with the client's wait queue
// (client/v3/concurrency).
import { id64Hex } from "../../../base/index.ts";
import { WaitQueue, ClientWatchHub } from "../../../client/primitives/index.ts";
import { CallError, methods, onAbort } from "../../../client/wire/index.ts";
import { ExitError } from "../../../io/command-line/index.ts";
import { bytesOf } from "../../../terminal/input/index.ts";
import { type Client, failureText } from "./client.ts";
import { keepAlive } from "./keep-alive.ts";

export interface TurnRequest {
  /** The name of a lock or an election. Its keys are below `NAME/`. */
  readonly name: string;
  readonly value: Uint8Array;
  readonly ttlSeconds: number;
  /** An abort ends the wait, and deletes the waiter's key. */
  readonly signal: AbortSignal;
}

export interface Turn {
  readonly key: Uint8Array;
  /** The revision at which the lock or leadership was acquired. */
  readonly revision: number;
  /** Aborts when the lease or the key is gone. */
  readonly lost: AbortSignal;
  readonly release: () => Promise<void>;
}

/** Grants a lease, which is renewed until the client is closed, and waits for the turn. */
export async function waitForTurn(client: Client, request: TurnRequest): Promise<Turn> {
  const { name, value, ttlSeconds: TTL, signal } = request;
  const { ID: lease } = await client.ask(methods.leaseGrant, { TTL }, { signal });
  const lost = new AbortController();
  onAbort(keepAlive(client, lease), () => lost.abort());
  const queueOf = (limit: { timeoutMs?: undefined }): WaitQueue =>
    new WaitQueue(
      {
        txn: (txn, aborts) =>
          client.ask(methods.txn, txn, { ...limit, signal: aborts, idempotent: true }),
        watches: new ClientWatchHub(client.wire),
      },
      bytesOf(`${name}/`),
    );
  // Once the key is in the queue, requests have no timeout, so that waiting and holding survive any
  // outage that the lease survives.
  const [queue, untimedQueue] = [queueOf({}), queueOf({ timeoutMs: undefined })];
  const key = bytesOf(`${name}/${id64Hex(lease)}`);
  const entry = await queue.enter({ key, value, lease }, signal);
  const release = (): Promise<void> => queue.leave(entry);
  try {
    const { state, revision } = await untimedQueue.waitForTurn(entry, signal);
    if (state === "gone") throw new ExitError(1, "mutex: session is expired");
    const lose = (): void => lost.abort();
    untimedQueue.waitForLoss(entry, revision, lost.signal).then(lose, lose);
    return { key, revision, lost: lost.signal, release };
  } catch (error) {
    await release();
    throw error instanceof CallError ? new ExitError(1, failureText(error)) : error;
  }
}
