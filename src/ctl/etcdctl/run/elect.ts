import { methods, prefixEnd } from "../../../client/wire/index.ts";
import {
  decodeEvent,
  decodeKeyValue,
  EventType,
  makeRangeResponse,
  SortOrder,
  SortTarget,
} from "../../../core/proto/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { type Client, connect } from "../cluster/client.ts";
import { untilAborted } from "../cluster/pause.ts";
import { leaveQueue, queueUp } from "../cluster/queue-key.ts";
import { keepAlive } from "../cluster/renewals.ts";
import { Watch, type WatchNews } from "../cluster/watch.ts";
import { bytesOf } from "../input/argument-bytes.ts";
import { rangeView } from "../print/key-value.ts";
import { interruption } from "./interrupt.ts";

const sessionTtl = 60;

export async function elect(call: Call): Promise<void> {
  const [name, proposal, ...more] = call.arguments;
  if (name === undefined || more.length > 0) {
    throw new ExitError(
      128,
      "elect takes one election name argument and an optional proposal argument",
    );
  }
  using client = await connect(call);
  const isListening = call.flags.bool("listen");
  if (proposal === undefined) {
    if (!isListening) throw new ExitError(128, "no proposal argument but -l not set");
    return await observe(client, name);
  }
  if (isListening) throw new ExitError(128, "proposal given but -l is set");
  await campaign(client, name, proposal);
}

/** Stays the leader until a signal comes. */
async function campaign(client: Client, name: string, proposal: string): Promise<void> {
  const interrupted = interruption();
  const request = { TTL: sessionTtl };
  const { ID: lease } = await client.ask(methods.leaseGrant, request, { signal: interrupted });
  const ended = new AbortController();
  const lost = keepAlive(client, lease, ended.signal);
  try {
    const own = await queueUp(client, { name, lease, value: bytesOf(proposal) }, interrupted);
    client.show(rangeView, await client.ask(methods.range, { key: own.key }));
    await untilAborted(interrupted, lost);
    if (!interrupted.aborted) throw new ExitError(1, "elect: session expired");
    await leaveQueue(client, own);
  } finally {
    ended.abort();
  }
}

/** Prints each leader, and what it proclaims. */
async function observe(client: Client, name: string): Promise<void> {
  const interrupted = interruption();
  const prefix = bytesOf(`${name}/`);
  const oldest = {
    key: prefix,
    rangeEnd: prefixEnd(prefix),
    limit: 1,
    sortTarget: SortTarget.CREATE,
    sortOrder: SortOrder.ASCEND,
  };
  while (!interrupted.aborted) {
    const found = await client.ask(methods.range, oldest);
    const revision = found.header?.revision ?? 0;
    const [leader] = found.kvs;
    if (leader === undefined) {
      await firstPut(client, { prefix, from: revision + 1, signal: interrupted });
      continue;
    }
    client.show(rangeView, makeRangeResponse({ header: found.header, kvs: [leader] }));
    const { key } = decodeKeyValue(leader);
    const watch = new Watch(client, { key, startRevision: revision + 1 }, interrupted);
    for await (const news of watch.news()) if (!showLeader(client, news)) break;
  }
}

/** False when its key was deleted. */
function showLeader(client: Client, { header, events, canceled }: WatchNews): boolean {
  if (canceled) throw new ExitError(1, "elect: observer lost");
  for (const { type, kv } of events.map((event) => decodeEvent(event))) {
    if (type === EventType.DELETE || kv === undefined) return false;
    client.show(rangeView, makeRangeResponse({ header, kvs: [kv] }));
  }
  return true;
}

interface Awaited {
  readonly prefix: Uint8Array;
  readonly from: number;
  readonly signal: AbortSignal;
}

async function firstPut(client: Client, { prefix, from, signal }: Awaited): Promise<void> {
  const request = { key: prefix, rangeEnd: prefixEnd(prefix), startRevision: from };
  for await (const { events, canceled } of new Watch(client, request, signal).news()) {
    if (canceled) throw new ExitError(1, "elect: observer lost");
    if (events.some((event) => decodeEvent(event).type === EventType.PUT)) return;
  }
}
