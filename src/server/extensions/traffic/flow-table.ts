// Finds the flow of each call. Clients choose addresses and keys, so every dimension has a limit,
// beyond which calls are counted more coarsely.
import { bytesFromLatin1, emptyBytes, latin1FromBytes } from "../../../base/index.ts";
import type { ServerCall } from "../../../io/grpc/index.ts";
import { TrafficClient, Flow } from "./flow.ts";
import type { KeySpan } from "./request-key.ts";

export const connectionsMax = 4096;
/** Beyond the limit on connections, this many more hosts are tracked, each as one connection. */
const hostsMax = 256;
const flowsMax = 8192;
/**
 * Once a connection has this many flows, its new prefixes are cut to one segment. At twice as many,
 * prefixes are no longer distinguished.
 */
export const connectionFlowsMax = 64;
const segmentsMax = 2;
const prefixBytesMax = 64;
const slash = 0x2f;
/** Stands for the addresses or prefixes that are not told apart. */
const others = "*";

export interface Method {
  readonly name: string;
  readonly id: number;
}

interface Connection {
  readonly address: string;
  /** By a hash of client, method and prefix. */
  readonly flows: Map<number, Flow>;
  /** The flow of the last call, which the next one most likely shares. */
  last: Flow | undefined;
  /** Who made the last call, and the credentials that showed it. */
  client: TrafficClient | undefined;
  token: string | undefined;
  commonName: string | undefined;
}

export interface Identities {
  /** The call's token, while auth is on. */
  tokenOf(call: ServerCall): string | undefined;
  /** The user of that token, if it is valid. */
  userOf(call: ServerCall): string | undefined;
}

const hostOf = (address: string): string => address.replace(/:[\d*]+$/, "");

export class FlowTable {
  readonly flows = new Set<Flow>();
  /** Calls so far from an address that was not in the table. */
  newConnections = 0;
  readonly #identities: Identities;
  readonly #connections = new Map<string, Connection>();
  readonly #clients = new Map<string, TrafficClient>();
  readonly #groups = new Map<string, object>();
  #clientIds = 0;
  /** Calls come in runs from one connection. */
  #last: Connection | undefined;

  constructor(identities: Identities) {
    this.#identities = identities;
  }

  /** The flow of a call whose key is at `key` within `bytes`. */
  flowOf(call: ServerCall, method: Method, bytes: Uint8Array, key: KeySpan): Flow {
    const { address } = call.peer;
    let connection = this.#last;
    if (connection === undefined || connection.address !== address) {
      connection = this.#connections.get(address) ?? this.#connect(address);
      this.#last = connection;
    }
    const client = this.#clientOf(call, connection);
    const { last } = connection;
    const isAlike = last !== undefined && last.client === client && last.method === method.name;
    if (isAlike && hasPrefixOf(last, bytes, key)) return last;
    return (connection.last = this.#find(connection, client, method, bytes, key));
  }

  #find(
    connection: Connection,
    client: TrafficClient,
    method: Method,
    bytes: Uint8Array,
    key: KeySpan,
  ): Flow {
    const { flows } = connection;
    const seed = Math.imul(client.id * 256 + method.id, 0x9e3779b1);
    const { start } = key;
    for (let segments = segmentsMax; segments > 0; segments--) {
      const end = prefixEndIn(bytes, key, segments);
      const hash = hashOf(seed, bytes, start, end);
      const known = flows.get(hash);
      if (known !== undefined) return known;
      if (
        flows.size >= (segmentsMax + 1 - segments) * connectionFlowsMax ||
        this.flows.size >= flowsMax
      )
        continue;
      const prefix = start === end ? emptyBytes : new Uint8Array(bytes.subarray(start, end));
      return this.#add(connection, hash, client, method, prefix);
    }
    const hash = ~hashOf(seed, bytes, 0, 0);
    return flows.get(hash) ?? this.#add(connection, hash, client, method, bytesFromLatin1(others));
  }

  /** Advances the window of each flow, and forgets idle flows, connections and clients. */
  advanceWindow(): void {
    this.#last = undefined;
    const used = new Set<object | undefined>();
    for (const connection of this.#connections.values()) {
      connection.last = undefined;
      for (const [hash, flow] of connection.flows) {
        if (flow.advanceWindow()) {
          used.add(flow.client).add(flow.group);
          continue;
        }
        connection.flows.delete(hash);
        this.flows.delete(flow);
      }
      if (connection.flows.size === 0) this.#connections.delete(connection.address);
      else used.add(connection.client);
    }
    for (const [key, client] of this.#clients) if (!used.has(client)) this.#clients.delete(key);
    for (const [key, group] of this.#groups) if (!used.has(group)) this.#groups.delete(key);
  }

  #add(
    connection: Connection,
    hash: number,
    client: TrafficClient,
    method: Method,
    prefix: Uint8Array,
  ): Flow {
    const key = `${client.id} ${method.id} ${latin1FromBytes(prefix)}`;
    const group = this.#groups.get(key) ?? {};
    this.#groups.set(key, group);
    const flow = new Flow(client, connection.address, method.name, prefix, group);
    flow.hasLongestPrefix =
      prefix.subarray(1).filter((byte) => byte === slash).length === segmentsMax;
    connection.flows.set(hash, flow);
    this.flows.add(flow);
    return flow;
  }

  #connect(exact: string): Connection {
    const connections = this.#connections;
    this.newConnections++;
    let address = connections.size < connectionsMax ? exact : `${hostOf(exact)}:${others}`;
    if (!connections.has(address) && connections.size >= connectionsMax + hostsMax)
      address = others;
    const connection = connections.get(address) ?? {
      address,
      flows: new Map(),
      last: undefined,
      client: undefined,
      token: undefined,
      commonName: undefined,
    };
    connections.set(address, connection);
    return connection;
  }

  #clientOf(call: ServerCall, connection: Connection): TrafficClient {
    const token = this.#identities.tokenOf(call);
    const { commonName } = call.peer;
    const isSame = token === connection.token && commonName === connection.commonName;
    if (isSame && connection.client !== undefined) return connection.client;
    const user = token === undefined ? undefined : this.#identities.userOf(call);
    const name = user ?? commonName ?? "";
    const host = name === "" ? hostOf(connection.address) : "";
    const key = `${host} ${name}`;
    const client =
      this.#clients.get(key) ?? new TrafficClient(name, host, this.#clientIds++ & 0x3fffff);
    this.#clients.set(key, client);
    // A token that is unknown now may become valid when this member has caught up.
    connection.token = user === undefined ? undefined : token;
    connection.commonName = commonName;
    connection.client = client;
    return client;
  }
}

function hasPrefixOf({ prefix, hasLongestPrefix }: Flow, bytes: Uint8Array, key: KeySpan): boolean {
  const { start, end } = key;
  const fits = hasLongestPrefix
    ? end - start >= prefix.length
    : prefixEndIn(bytes, key, segmentsMax) - start === prefix.length;
  if (!fits) return false;
  for (let at = prefix.length - 1; at >= 0; at--)
    if (bytes[start + at] !== prefix[at]) return false;
  return true;
}

/** Where the key's first segments end: `/registry/pods/` for two. A key without a slash has none. */
function prefixEndIn(bytes: Uint8Array, key: KeySpan, segments: number): number {
  const { start } = key;
  const limit = Math.min(key.end, start + prefixBytesMax);
  let end = start;
  for (let at = start + 1, left = segments; at < limit && left > 0; at++) {
    if (bytes[at] !== slash) continue;
    end = at + 1;
    left--;
  }
  return end;
}

/** FNV-1a, cut to a small integer. Two flows of a connection that collide are counted as one. */
function hashOf(seed: number, bytes: Uint8Array, start: number, end: number): number {
  let hash = seed;
  for (let at = start; at < end; at++) hash = Math.imul(hash ^ bytes[at]!, 0x01000193);
  return hash >>> 2;
}
