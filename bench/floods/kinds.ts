// The floods. Each runs until its process is ended.
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { encodeUtf8 } from "../../src/base/index.ts";
import * as proto from "../../src/core/proto/index.ts";
import { Connection, list, MiB, prefixRange, times } from "../../test/overload/connection.ts";

export const podPrefix = "/registry/pods/";
export const podBytes = 10_000;
/** A thousand pods, or 10 MB. */
const oneNamespace = `${podPrefix}0/`;

type Step = (connection: Connection, worker: number) => Promise<unknown>;

/** Repeats `step` on so many connections, so many at a time on each. */
const loops =
  (connections: number, workers: number, step: Step) =>
  (endpoint: string): Promise<unknown> =>
    Promise.all(
      times(connections, () => new Connection(endpoint)).flatMap((connection, at) =>
        times(workers, async (worker) => {
          for (;;) await step(connection, at * workers + worker);
        }),
      ),
    );

const ranges =
  (request: Uint8Array): Step =>
  (connection) =>
    connection.call("KV/Range", request);

function puts(bytes: number): Step {
  const value = randomBytes(bytes);
  return (connection, worker) => connection.put(`/registry/events/${worker}`, value);
}

/** Sends a request, reads nothing, and cancels it after a while. */
const abandoned =
  (path: string, request: Uint8Array, afterMs: number): Step =>
  async (connection) => {
    const stream = connection.open(path, request, { isLast: path !== "Watch/Watch" });
    await sleep(afterMs);
    stream.destroy();
  };

const byValue = { sortTarget: proto.SortTarget.VALUE, sortOrder: proto.SortOrder.DESCEND };
const replay = proto.makeWatchCreateRequest({ ...prefixRange(podPrefix), startRevision: 1 });
const replayRequest = proto.encodeWatchRequest({
  requestUnion: { case: "createRequest", value: replay },
});
const marker = proto.makePutRequest({ key: encodeUtf8("/marker") });
const writeAndList = proto.encodeTxnRequest({
  compare: [],
  success: [
    { request: { case: "requestPut", value: marker } },
    { request: { case: "requestRange", value: prefixRange(oneNamespace) } },
  ],
  failure: [],
});

export const floods: Readonly<Record<string, (endpoint: string) => Promise<unknown>>> = {
  lists: loops(1, 50, ranges(list(oneNamespace))),
  "lists-wide": loops(500, 1, ranges(list(oneNamespace))),
  "lists-cancelled": loops(1, 50, abandoned("KV/Range", list(podPrefix), 100)),
  "lists-unread": loops(10, 50, abandoned("KV/Range", list(podPrefix), 60_000)),
  sorts: loops(1, 50, ranges(list(podPrefix, { ...byValue, limit: 1 }))),
  pages: loops(1, 500, ranges(list(podPrefix, { limit: 20 }))),
  transactions: loops(1, 50, (connection) => connection.call("KV/Txn", writeAndList)),
  "small-puts": loops(1, 2000, puts(1000)),
  "large-puts": loops(1, 50, puts(MiB)),
  replays: loops(1, 500, abandoned("Watch/Watch", replayRequest, 2000)),
};
