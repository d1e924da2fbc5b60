// Discovery through another etcd (etcdserver/api/v3discovery). Each member of a new cluster registers its
// URLs under the cluster's token, and waits until the expected number has registered.
import { setTimeout as sleep } from "node:timers/promises";
import { decodeUtf8, encodeUtf8, type Id64, id64Hex, prefixEnd } from "../../../base/index.ts";
import { type Code, errors, EtcdError } from "../../../core/errors/index.ts";
import {
  decodeAuthenticateResponse,
  decodeEvent,
  decodeKeyValue,
  decodeRangeResponse,
  decodeWatchResponse,
  encodeAuthenticateRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeWatchRequest,
  makePutRequest,
  makeRangeRequest,
  makeWatchCreateRequest,
} from "../../../core/proto/index.ts";
import { type CallRequest, callUnary, type GrpcChannel } from "../../../io/grpc-client/index.ts";
import type { Log } from "../../../io/host/index.ts";
import { FoundPeers, memberKey, membersPrefix, type Registration, sizeKey } from "./found-peers.ts";

/** The discovery token cannot be used. This error ends the start. */
export class DiscoveryError extends Error {
  constructor(message: string) {
    super(`discovery: ${message}`);
  }
}

export interface JoinOptions {
  readonly registry: RegistryClient;
  readonly log: Log;
  readonly token: string;
  readonly memberId: Id64;
  /** `name=url`, comma separated. */
  readonly ownUrls: string;
  /** The pause before a retry, counted from 1. etcd's doubles from 2 to 256 seconds. */
  readonly pauseMs?: (retry: number) => number;
}

const backoffMs = (retry: number): number => 2 ** Math.min(retry, 8) * 1000;

/** Returns the first members in the form of `--initial-cluster`. Rejects with a DiscoveryError. */
export async function joinThroughDiscovery(options: JoinOptions): Promise<string> {
  const discovery = new Discovery(options);
  try {
    const cluster = await discovery.join();
    options.log.info("discovery joined cluster successfully", { cluster });
    return cluster;
  } catch (error) {
    options.log.error("discovery failed to join cluster", { cluster: "", error });
    throw error;
  } finally {
    options.registry.close();
  }
}

interface RegistryState {
  readonly size: number;
  readonly found: FoundPeers;
  readonly revision: number;
}

class Discovery {
  readonly #options: JoinOptions;
  readonly #ownKey: string;
  #retries = 0;

  constructor(options: JoinOptions) {
    this.#options = options;
    this.#ownKey = memberKey(options.token, id64Hex(options.memberId));
  }

  async join(): Promise<string> {
    const { registry, ownUrls, log } = this.#options;
    await this.#readRegistry();
    await this.#withRetries("register member itself", async () => {
      await registry.put(this.#ownKey, ownUrls);
      const fields = { memberKey: this.#ownKey, memberInfo: ownUrls };
      log.info("register member itself successfully", fields);
    });
    for (;;) {
      const standing = await this.#readRegistry();
      if (await this.#waitForPeers(standing)) return standing.found.initialCluster(standing.size);
    }
  }

  /** Reads the cluster's size and registered members. Rejects if the cluster is already full. */
  #readRegistry(): Promise<RegistryState> {
    return this.#withRetries("cluster status check", async () => {
      const { registry, token } = this.#options;
      const size = sizeOf(await registry.get(sizeKey(token)));
      const { found: registered, revision } = await registry.list(membersPrefix(token));
      const found = new FoundPeers(token);
      for (const peer of registered) this.#add(found, peer);
      if (found.isFullWithout(this.#ownKey, size)) throw new DiscoveryError("cluster is full");
      return { size, found, revision };
    });
  }

  /** Returns false if the watch broke before all members had registered. */
  async #waitForPeers({ size, found, revision }: RegistryState): Promise<boolean> {
    if (found.count >= size) return true;
    const { registry, token, log } = this.#options;
    const fields = (): object => ({ clusterSize: size, "found-peers": found.count });
    log.info("waiting for peers from discovery service", { ...fields() });
    try {
      await registry.watch(membersPrefix(token), revision + 1, (peer) => {
        this.#add(found, peer);
        return found.count >= size;
      });
    } catch (error) {
      log.warn("the watch for peers ended", { error });
      await this.#pause("cluster status check");
      return false;
    }
    log.info("found all needed peers from discovery service", { ...fields() });
    return true;
  }

  #add(found: FoundPeers, peer: Registration): void {
    const why = found.add(peer);
    const fields = { memberKey: peer.key, memberInfo: peer.urls };
    if (why === undefined) this.#options.log.info("found peer from discovery service", fields);
    else this.#options.log.warn(why, fields);
  }

  /** Retries while the service cannot be reached. A DiscoveryError is not retried. */
  async #withRetries<T>(step: string, attempt: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        const result = await attempt();
        this.#retries = 0;
        return result;
      } catch (error) {
        if (error instanceof DiscoveryError) throw error;
        this.#options.log.warn(`${step}: the discovery service gave no answer`, { error });
        await this.#pause(step);
      }
    }
  }

  async #pause(reason: string): Promise<void> {
    const ms = (this.#options.pauseMs ?? backoffMs)(++this.#retries);
    const fields = { reason, backoff: `${ms / 1000}s` };
    this.#options.log.warn("retry connecting to discovery service", fields);
    await sleep(ms);
  }
}

function sizeOf(text: string | undefined): number {
  if (text === undefined) throw new DiscoveryError("size key not found");
  const size = /^[-+]?\d+$/.test(text) ? Number(text) : 0;
  if (size <= 0 || !Number.isSafeInteger(size)) throw new DiscoveryError("size key is bad");
  return size;
}

// A small client for the discovery service, which is a few keys in another etcd.
export interface RegistryClient {
  /** The key's value; undefined when it does not exist. */
  get(key: string): Promise<string | undefined>;
  /** Returns all keys below the prefix, and the revision of the read. */
  list(prefix: string): Promise<{ readonly found: Registration[]; readonly revision: number }>;
  put(key: string, value: string): Promise<void>;
  /** Reports puts below the prefix from a revision on, until `onPut` ends the watch. */
  watch(prefix: string, revision: number, onPut: (peer: Registration) => boolean): Promise<void>;
  close(): void;
}

interface RegistryOptions {
  readonly channel: GrpcChannel;
  readonly requestTimeoutMs: number;
  readonly user: string;
  readonly password: string;
}

/** The client for a real discovery etcd. */
export class EtcdRegistryClient implements RegistryClient {
  readonly #options: RegistryOptions;

  constructor(options: RegistryOptions) {
    this.#options = options;
  }

  async get(key: string): Promise<string | undefined> {
    const request = encodeRangeRequest(makeRangeRequest({ key: encodeUtf8(key) }));
    const answer = decodeRangeResponse(await this.#ask("KV/Range", request));
    const [first] = answer.kvs;
    return first === undefined ? undefined : decodeUtf8(decodeKeyValue(first).value);
  }

  async list(prefix: string): Promise<{ found: Registration[]; revision: number }> {
    const request = encodeRangeRequest(makeRangeRequest(rangeOf(prefix)));
    const answer = decodeRangeResponse(await this.#ask("KV/Range", request));
    return { found: answer.kvs.map(registrationOf), revision: answer.header?.revision ?? 0 };
  }

  async put(key: string, value: string): Promise<void> {
    const pair = { key: encodeUtf8(key), value: encodeUtf8(value) };
    await this.#ask("KV/Put", encodePutRequest(makePutRequest(pair)));
  }

  async watch(
    prefix: string,
    revision: number,
    onPut: (peer: Registration) => boolean,
  ): Promise<void> {
    const request = await this.#request("Watch/Watch");
    const create = makeWatchCreateRequest({ ...rangeOf(prefix), startRevision: revision });
    return new Promise((resolve, reject) => {
      const call = this.#options.channel.open(request, {
        onMessage: (bytes) => {
          const response = decodeWatchResponse(bytes);
          for (const event of response.events) {
            const { kv } = decodeEvent(event);
            if (kv === undefined || !onPut(registrationOf(kv))) continue;
            resolve();
            return call.cancel();
          }
          if (response.canceled) call.cancel();
        },
        onEnd: ({ code, message }) => reject(new EtcdError(code as Code, message)),
      });
      const requestUnion = { case: "createRequest", value: create } as const;
      call.send(encodeWatchRequest({ requestUnion }));
    });
  }

  close(): void {
    this.#options.channel.close();
  }

  async #ask(method: string, message: Uint8Array): Promise<Uint8Array> {
    const request = await this.#request(method);
    const timeoutMs = this.#options.requestTimeoutMs;
    return callUnary(this.#options.channel, { ...request, timeoutMs }, message);
  }

  async #request(method: string): Promise<CallRequest> {
    // Calls are few, and a token would expire during a long wait for the peers.
    const token = await this.#authenticate();
    const metadata = token === "" ? {} : { token };
    return { path: `/etcdserverpb.${method}`, metadata };
  }

  /** Logs in. Returns an empty token if no user is configured, or if the service has auth off. */
  async #authenticate(): Promise<string> {
    const { user: name, password, channel, requestTimeoutMs: timeoutMs } = this.#options;
    if (name === "" || password === "") return "";
    const message = encodeAuthenticateRequest({ name, password });
    try {
      const request = { path: "/etcdserverpb.Auth/Authenticate", timeoutMs };
      return decodeAuthenticateResponse(await callUnary(channel, request, message)).token;
    } catch (error) {
      if (error instanceof EtcdError && error.message === errors.authNotEnabled().message)
        return "";
      throw error;
    }
  }
}

function registrationOf(bytes: Uint8Array): Registration {
  const { key, value, createRevision } = decodeKeyValue(bytes);
  return { key: textOf(key), urls: textOf(value), createRevision };
}

/** Bytes that are not UTF-8 give an empty text, which is no valid registration. */
const textOf = (bytes: Uint8Array): string => decodeUtf8(bytes)?.trim() ?? "";

/** Returns the range of all keys that begin with `prefix`. */
function rangeOf(prefix: string): { key: Uint8Array; rangeEnd: Uint8Array } {
  const key = encodeUtf8(prefix);
  return { key, rangeEnd: prefixEnd(key) };
}
