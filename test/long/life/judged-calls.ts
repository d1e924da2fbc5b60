// Calls of the client that tell the judge what was asked and what was answered.
import {
  type Etcd,
  EtcdError,
  isOutcomeUnknown,
  op,
  type Pair,
  type PutOptions,
  type WatchEvent,
} from "../../../src/client/index.ts";
import { type Change, digestOf } from "./history.ts";
import type { Judge, Write } from "./judge.ts";

let serial = 0;

/** A value that no other write has. */
export const newValue = (bytes = 200): string => `${++serial}`.padEnd(bytes, ".");

export function changeOf(from: Pair | WatchEvent): Change {
  const { key, modRevision: revision } = from;
  if (!("text" in from)) return { key, revision };
  const { text, createRevision, lease } = from;
  return { key, revision, value: digestOf(text), createRevision, hasLease: lease !== 0n };
}

/** `send` returns the revision of the writes, or undefined if it was told that nothing was written. */
export async function write(
  judge: Judge,
  writes: readonly Write[],
  send: () => Promise<number | undefined>,
): Promise<number | undefined> {
  const attempt = judge.attempt(
    writes.map(({ key, value }) => ({ key, value: value && digestOf(value) })),
  );
  try {
    const revision = await send();
    if (revision === undefined) attempt.refused("its condition was false");
    else attempt.acknowledged(revision);
    return revision;
  } catch (error) {
    if (error instanceof EtcdError && !isOutcomeUnknown(error)) attempt.refused(String(error));
    throw error;
  }
}

export async function put(
  judge: Judge,
  etcd: Etcd,
  key: string,
  { bytes, ...options }: PutOptions & { bytes?: number } = {},
): Promise<void> {
  const value = newValue(bytes);
  await write(judge, [{ key, value }], async () => (await etcd.put(key, value, options)).revision);
}

/** Puts the keys in one transaction, if the conditions hold. */
export function putAll(
  judge: Judge,
  txn: ReturnType<Etcd["txn"]>,
  keys: readonly string[],
): Promise<number | undefined> {
  const writes = keys.map((key) => ({ key, value: newValue() }));
  return write(judge, writes, async () => {
    const result = await txn.then(...writes.map(({ key, value }) => op.put(key, value))).commit();
    return result.succeeded ? result.revision : undefined;
  });
}

/** Reads a prefix, and returns its keys with the revision of the read. */
export async function list(
  etcd: Etcd,
  prefix: string,
  options: { revision?: number; serializable?: boolean } = {},
): Promise<{ revision: number; found: Change[] }> {
  const found: Change[] = [];
  let revision = 0;
  for await (const page of etcd.list({ prefix }, options).pages()) {
    revision = page.revision;
    found.push(...page.pairs.map(changeOf));
  }
  return { revision, found };
}
