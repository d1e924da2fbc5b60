// Gives a server many leases, watchers or connections.
import {
  decodeWatchResponse,
  encodeLeaseGrantRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeWatchRequest,
  makeLeaseGrantRequest,
  makePutRequest,
  makeRangeRequest,
  makeWatchCreateRequest,
  makeWatchRequest,
} from "../../src/core/proto/index.ts";
import { Channel, inParallel } from "../channel.ts";

const keyOf = (at: number): Buffer => Buffer.from(`growth/${at}`);
const watchersEachStream = 100;

/** Leases with the ids 1 to `count`. Each has one key. */
export async function grantLeases(endpoint: string, count: number): Promise<void> {
  using channel = new Channel(endpoint);
  await inParallel(count, 200, async (at) => {
    const [key, lease] = [keyOf(at), BigInt(at + 1)];
    const grant = makeLeaseGrantRequest({ ID: lease, TTL: 3600 });
    await channel.call("Lease/LeaseGrant", encodeLeaseGrantRequest(grant));
    await channel.call("KV/Put", encodePutRequest(makePutRequest({ key, value: key, lease })));
  });
}

function watchStream(channel: Channel, first: number): Promise<void> {
  return new Promise((resolve, reject) => {
    let created = 0;
    const call = channel.open(
      { path: "/etcdserverpb.Watch/Watch" },
      {
        onMessage: (bytes) => {
          const { canceled, cancelReason } = decodeWatchResponse(bytes);
          if (canceled) reject(new Error(cancelReason));
          else if (++created === watchersEachStream) resolve();
        },
        onEnd: ({ message }) => reject(new Error(message)),
      },
    );
    for (let at = first; at < first + watchersEachStream; at++) {
      const value = makeWatchCreateRequest({ key: keyOf(at) });
      call.send(
        encodeWatchRequest(makeWatchRequest({ requestUnion: { case: "createRequest", value } })),
      );
    }
  });
}

/** Each watcher has a key of its own. */
export function openWatchers(
  endpoint: string,
  count: number,
  owner: DisposableStack,
): Promise<void> {
  const channel = owner.use(new Channel(endpoint));
  return inParallel(count / watchersEachStream, 10, (at) =>
    watchStream(channel, at * watchersEachStream),
  );
}

/** Each connection reads once and then stays idle. */
export function openConnections(
  endpoint: string,
  count: number,
  owner: DisposableStack,
): Promise<void> {
  const read = encodeRangeRequest(makeRangeRequest({ key: keyOf(0) }));
  return inParallel(count, 50, () => owner.use(new Channel(endpoint)).call("KV/Range", read));
}
