// --resolver-prefix: proxies register under a prefix, and MemberList names all that are registered
// (proxy/grpcproxy/register.go). Go's proxies write and read the same keys.
import { hostname } from "node:os";
import { encodeUtf8, prefixEnd, redactLogins } from "../../base/index.ts";
import * as proto from "../../core/proto/index.ts";
import type { MethodHandler } from "../../io/grpc/index.ts";
import type { Clock, Log } from "../../io/host/index.ts";
import { sleep } from "./kv/unary.ts";
import { callMethod, type Upstream } from "./upstream.ts";

const retryMs = 1000;
const timeoutMs = 5000;

export interface Registration {
  readonly prefix: string;
  readonly address: string;
  readonly ttlSeconds: number;
}

const ask = <Path extends proto.MethodPath>(
  upstream: Upstream,
  path: Path,
  request: proto.RequestBytes<NoInfer<Path>>,
): Promise<proto.ResponseBytes<Path>> => callMethod(upstream, { path, timeoutMs }, request);

/** Keeps this proxy registered for as long as the process lives. */
export async function keepRegistered(
  upstream: Upstream,
  registration: Registration,
  { clock, log }: { readonly clock: Clock; readonly log: Log },
): Promise<never> {
  const { address, ttlSeconds } = registration;
  for (; ; await sleep(clock, retryMs)) {
    try {
      const ID = await register(upstream, registration);
      log.info("registered session with lease", {
        addr: redactLogins(address),
        "lease-ttl": ttlSeconds,
      });
      const renewal = proto.encodeLeaseKeepAliveRequest({ ID });
      const renew = async (): Promise<number> =>
        proto.decodeLeaseKeepAliveResponse(
          await ask(upstream, "/etcdserverpb.Lease/LeaseKeepAlive", renewal),
        ).TTL;
      do await sleep(clock, (1000 * ttlSeconds) / 3);
      while ((await renew()) > 0);
      log.warn("session expired; possible network partition or server restart");
    } catch (error) {
      log.warn("failed to create a session", { error });
    }
  }
}

async function register(
  upstream: Upstream,
  { prefix, address, ttlSeconds }: Registration,
): Promise<bigint> {
  const grant = proto.encodeLeaseGrantRequest(proto.makeLeaseGrantRequest({ TTL: ttlSeconds }));
  const { ID: lease } = proto.decodeLeaseGrantResponse(
    await ask(upstream, "/etcdserverpb.Lease/LeaseGrant", grant),
  );
  const endpoint = { Op: 0, Addr: address, Metadata: JSON.stringify({ name: hostname() }) };
  const [key, value] = [encodeUtf8(`${prefix}/${address}`), encodeUtf8(JSON.stringify(endpoint))];
  await ask(
    upstream,
    "/etcdserverpb.KV/Put",
    proto.encodePutRequest(proto.makePutRequest({ key, value, lease })),
  );
  return lease;
}

/** Responds to MemberList with the registered proxies, or with this one if none can be read. */
export const proxyMembers = (
  upstream: Upstream,
  address: string,
  prefix: string | undefined,
): MethodHandler => ({
  kind: "unary",
  handle: (call) => {
    const reply = (registered: proto.Member[]): void => {
      const itself = proto.makeMember({ name: hostname(), clientURLs: [address] });
      const members = registered.length > 0 ? registered : [itself];
      call.reply(proto.encodeMemberListResponse(proto.makeMemberListResponse({ members })));
    };
    if (prefix === undefined) return reply([]);
    const key = encodeUtf8(`${prefix}/`);
    const range = proto.makeRangeRequest({ key, rangeEnd: prefixEnd(key), serializable: true });
    ask(upstream, "/etcdserverpb.KV/Range", proto.encodeRangeRequest(range))
      .then((answer) => proto.decodeRangeResponse(answer).kvs.flatMap(memberOf))
      .then(reply, () => reply([]));
  },
});

/** Decodes a registration. Keys that no proxy wrote are ignored. */
function memberOf(record: Uint8Array): proto.Member[] {
  try {
    const text = new TextDecoder().decode(proto.decodeKeyValue(record).value);
    const { Addr, Metadata } = JSON.parse(text) as { Addr: unknown; Metadata: string };
    const { name } = JSON.parse(Metadata) as { name: unknown };
    if (typeof Addr !== "string" || typeof name !== "string") return [];
    return [proto.makeMember({ name, clientURLs: [Addr] })];
  } catch {
    return [];
  }
}
