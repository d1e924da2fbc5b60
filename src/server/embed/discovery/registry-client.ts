// A small client for the discovery service, which is a few keys in another etcd.
import { decodeUtf8, encodeUtf8, prefixEnd } from "../../../base/index.ts";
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
  type MethodPath,
  type RequestBytes,
  type ResponseBytes,
} from "../../../core/proto/index.ts";
import { type CallRequest, callUnary, type GrpcChannel } from "../../../io/grpc-client/index.ts";
import type { Registration } from "./found-peers.ts";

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
    const answer = decodeRangeResponse(await this.#ask("/etcdserverpb.KV/Range", request));
    const [first] = answer.kvs;
    return first === undefined ? undefined : decodeUtf8(decodeKeyValue(first).value);
  }

  async list(prefix: string): Promise<{ found: Registration[]; revision: number }> {
    const request = encodeRangeRequest(makeRangeRequest(rangeOf(prefix)));
    const answer = decodeRangeResponse(await this.#ask("/etcdserverpb.KV/Range", request));
    return { found: answer.kvs.map(registrationOf), revision: answer.header?.revision ?? 0 };
  }

  async put(key: string, value: string): Promise<void> {
    const pair = { key: encodeUtf8(key), value: encodeUtf8(value) };
    await this.#ask("/etcdserverpb.KV/Put", encodePutRequest(makePutRequest(pair)));
  }

  async watch(
    prefix: string,
    revision: number,
    onPut: (peer: Registration) => boolean,
  ): Promise<void> {
    const request = await this.#request("/etcdserverpb.Watch/Watch");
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

  async #ask<Path extends MethodPath>(
    path: Path,
    message: RequestBytes<NoInfer<Path>>,
  ): Promise<ResponseBytes<Path>> {
    const request = await this.#request(path);
    const timeoutMs = this.#options.requestTimeoutMs;
    return callUnary(this.#options.channel, { ...request, timeoutMs }, message);
  }

  async #request(path: MethodPath): Promise<CallRequest> {
    // Calls are few, and a token would expire during a long wait for the peers.
    const token = await this.#authenticate();
    const metadata = token === "" ? {} : { token };
    return { path, metadata };
  }

  /** Logs in. Returns an empty token if no user is configured, or if the service has auth off. */
  async #authenticate(): Promise<string> {
    const { user: name, password, channel, requestTimeoutMs: timeoutMs } = this.#options;
    if (name === "" || password === "") return "";
    const message = encodeAuthenticateRequest({ name, password });
    try {
      const request = { path: "/etcdserverpb.Auth/Authenticate" satisfies MethodPath, timeoutMs };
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

/** Bytes that are not UTF-8 give an empty text, which is not a valid registration. */
const textOf = (bytes: Uint8Array): string => decodeUtf8(bytes)?.trim() ?? "";

/** Returns the range of all keys that begin with `prefix`. */
function rangeOf(prefix: string): { key: Uint8Array; rangeEnd: Uint8Array } {
  const key = encodeUtf8(prefix);
  return { key, rangeEnd: prefixEnd(key) };
}
