// Runs the concurrent writes of `check`, and measures how long they take.
import { randomBytes } from "node:crypto";
import { methods } from "../../../client/wire/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import { type Client, clientFor, failureText } from "../cluster/client.ts";
import type { Settings } from "../../../terminal/connection/index.ts";
import { bytesOf } from "../../../terminal/input/index.ts";

interface LoadOptions {
  readonly prefix: string;
  /** Length of a key after its prefix. */
  readonly keyBytes: number;
  readonly valueBytes: number;
  /** Waits until the next write may begin; false when there is none. */
  readonly next: () => Promise<boolean>;
  readonly onWritten?: () => void;
}

export interface LoadResult {
  readonly perSecond: number;
  readonly slowestSeconds: number;
  readonly deviationSeconds: number;
  /** How often each error came. */
  readonly errors: ReadonlyMap<string, number>;
}

/** Makes clients that each have a connection of their own. */
export async function manyClients(
  call: Call,
  settings: Settings,
  count: number,
): Promise<readonly Client[]> {
  return await Promise.all(Array.from({ length: count }, () => clientFor(call, settings)));
}

export async function writeLoad(
  clients: readonly Client[],
  { prefix, keyBytes, valueBytes, next, onWritten }: LoadOptions,
): Promise<LoadResult> {
  const value = new Uint8Array(valueBytes);
  const start = bytesOf(prefix);
  const seconds: number[] = [];
  const errors = new Map<string, number>();
  const beganMs = performance.now();
  const write = async ({ wire }: Client): Promise<void> => {
    while (await next()) {
      const key = Buffer.alloc(start.length + keyBytes);
      key.set(start);
      key.set(randomBytes(8), start.length);
      const startedMs = performance.now();
      try {
        await wire.call(methods.put, { key, value });
        seconds.push((performance.now() - startedMs) / 1000);
      } catch (error) {
        const text = failureText(error);
        errors.set(text, (errors.get(text) ?? 0) + 1);
      }
      onWritten?.();
    }
  };
  await Promise.all(clients.map(write));
  const totalSeconds = (performance.now() - beganMs) / 1000;
  const average = seconds.reduce((sum, one) => sum + one, 0) / seconds.length;
  const variance = seconds.reduce((sum, one) => sum + (one - average) ** 2, 0) / seconds.length;
  return {
    perSecond: seconds.length / totalSeconds,
    slowestSeconds: seconds.reduce((most, one) => Math.max(most, one), 0),
    deviationSeconds: Math.sqrt(variance),
    errors,
  };
}
