import { methods, prefixEnd } from "../../../client/wire/index.ts";
import {
  decodeEvent,
  decodeKeyValue,
  EventType,
  makeRangeResponse,
  SortOrder,
  SortTarget,
} from "../../../core/proto/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { type Client, connect } from "../cluster/client.ts";
import { interruption, untilAborted } from "../../../terminal/connection/index.ts";
import { waitForTurn } from "../cluster/lock-session.ts";
import { CommandWatch, type WatchUpdate } from "../cluster/watch.ts";
import { bytesOf } from "../../../terminal/input/index.ts";
import { rangeView } from "../print/key-value.ts";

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
  const request = { name, value: bytesOf(proposal), ttlSeconds: sessionTtl, signal: interrupted };
  const turn = await waitForTurn(client, request);
  client.show(rangeView, await client.ask(methods.range, { key: turn.key }));
  await untilAborted(interrupted, turn.lost);
  if (!interrupted.aborted) throw new ExitError(1, "elect: session expired");
  await turn.release();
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
      await firstPut(client, prefix, revision + 1, interrupted);
      continue;
    }
    client.show(rangeView, makeRangeResponse({ header: found.header, kvs: [leader] }));
    const { key } = decodeKeyValue(leader);
    const watch = new CommandWatch(client, { key, startRevision: revision + 1 }, interrupted);
    for await (const update of watch.updates()) if (!showLeader(client, update)) break;
  }
}

/** Prints the leader in a watch response. Returns false if its key was deleted. */
function showLeader(client: Client, { header, events, canceled }: WatchUpdate): boolean {
  if (canceled) throw new ExitError(1, "elect: observer lost");
  for (const { type, kv } of events.map((event) => decodeEvent(event))) {
    if (type === EventType.DELETE || kv === undefined) return false;
    client.show(rangeView, makeRangeResponse({ header, kvs: [kv] }));
  }
  return true;
}

async function firstPut(
  client: Client,
  prefix: Uint8Array,
  from: number,
  signal: AbortSignal,
): Promise<void> {
  const request = { key: prefix, rangeEnd: prefixEnd(prefix), startRevision: from };
  for await (const { events, canceled } of new CommandWatch(client, request, signal).updates()) {
    if (canceled) throw new ExitError(1, "elect: observer lost");
    if (events.some((event) => decodeEvent(event).type === EventType.PUT)) return;
  }
}
