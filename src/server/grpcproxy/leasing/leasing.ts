// --experimental-leasing-prefix: the proxy takes ownership of the keys that are read, and then
// serves linearizable reads by itself. It follows the protocol of client/v3/leasing, so Go's
// proxies may share the prefix.
import { EtcdError } from "../../../core/errors/index.ts";
import * as proto from "../../../core/proto/index.ts";
import type { Log } from "../../../io/host/index.ts";
import { writesOf } from "../kv/key-ranges.ts";
import { byPath, handling, kvPaths, type ProxiedCall } from "../kv/unary.ts";
import { credentialsOf, type Upstream } from "../upstream.ts";
import { guardedWrite } from "./guarded-write.ts";
import { answerOf, isPlainRead, readTxn } from "./local-read.ts";
import { acquireTxn, rangeAt } from "./markers.ts";
import {
  isRefusal,
  type LeasingDeps,
  type OwnedKey,
  OwnedKeys,
  LeasingSession,
} from "./owned-keys.ts";

interface LeasingOptions extends Omit<LeasingDeps, "session"> {
  readonly log: Log;
  /** The lowest revision that a response's header may have. */
  readonly revisionMin: () => number;
}

export class Leasing {
  readonly upstream: Upstream;
  readonly #deps: LeasingOptions & LeasingDeps;
  readonly #keys: OwnedKeys;

  constructor(options: LeasingOptions) {
    const session = new LeasingSession(options.upstream, options.clock, options.log, () =>
      this.#keys.clear(),
    );
    this.#deps = { ...options, session };
    this.#keys = new OwnedKeys(this.#deps);
    const handlerOf = byPath({
      [kvPaths.range]: (message, call) => this.#range(message, call),
      [kvPaths.txn]: (message, call) => this.#txn(message, call),
      [kvPaths.put]: (message, call) =>
        this.#write({ case: "requestPut", value: proto.decodePutRequest(message) }, message, call),
      [kvPaths.deleteRange]: (message, call) => {
        const value = proto.decodeDeleteRangeRequest(message);
        return this.#write({ case: "requestDeleteRange", value }, message, call);
      },
      "/etcdserverpb.Auth/AuthEnable": (message, call) =>
        call.forward(message).finally(() => session.suspend()),
    });
    this.upstream = handling(options.upstream, handlerOf);
    void session.run();
    void this.#keys.followMarkers();
  }

  /** Gives up all keys. It never rejects. */
  close(): Promise<void> {
    this.#keys.close();
    return this.#deps.session.close();
  }

  /** Only a member can tell what a token may read, so calls with one are never served locally. */
  #mayAnswer(call: ProxiedCall): boolean {
    return this.#deps.session.isValid && credentialsOf(call.request.metadata) === "";
  }

  /**
   * Returns the state of an owned key. Nobody else can change the key, so the header may name any
   * later revision that the proxy has seen.
   */
  #current(key: Uint8Array): proto.RangeResponse | undefined {
    const state = this.#keys.current(key);
    if (state?.header === undefined) return undefined;
    const revision = Math.max(state.header.revision, this.#deps.revisionMin());
    return { ...state, header: { ...state.header, revision } };
  }

  async #range(
    message: proto.Encoded<"etcdserverpb.RangeRequest">,
    call: ProxiedCall,
  ): Promise<proto.Encoded<"etcdserverpb.RangeResponse"> | undefined> {
    const request = proto.decodeRangeRequest(message);
    if (!this.#mayAnswer(call) || !isPlainRead(request)) return call.pass(message);
    let state = this.#current(request.key);
    if (state !== undefined) this.#deps.meters.leasedReads++;
    else if (!request.serializable) state = await this.#load(request.key, call);
    if (state === undefined) return call.pass(message);
    return proto.encodeRangeResponse(answerOf(request, state));
  }

  /** Reads a key in order to keep it. Returns undefined if the key cannot be kept now. */
  async #load(key: Uint8Array, call: ProxiedCall): Promise<proto.RangeResponse | undefined> {
    const owned = this.#keys.get(key);
    if (owned === undefined) {
      const reserved = this.#keys.reserve(key);
      return reserved && this.#acquire(reserved, key, call);
    }
    if (owned.markerRevision === 0) return undefined;
    const request = proto.encodeRangeRequest(proto.makeRangeRequest({ key }));
    const state = proto.decodeRangeResponse(await call.forward(request));
    this.#keys.update(owned, state);
    return state;
  }

  async #acquire(
    owned: OwnedKey,
    key: Uint8Array,
    call: ProxiedCall,
  ): Promise<proto.RangeResponse | undefined> {
    const { session } = this.#deps;
    let answer: proto.TxnResponse;
    try {
      const txn = acquireTxn(key, owned.marker, session.lease);
      answer = proto.decodeTxnResponse(await call.ask(kvPaths.txn, txn));
    } catch (error) {
      // A plain read may still work, as when the database is full.
      this.#keys.release(owned);
      if (!(error instanceof EtcdError)) throw error;
      if (isRefusal(error)) session.suspend();
      return undefined;
    }
    const state = rangeAt(answer, 0);
    if (answer.succeeded) {
      this.#keys.acquired(owned, state);
      return state;
    }
    this.#keys.release(owned);
    // Our own marker on a key that we do not own comes from an attempt whose response was lost.
    const [marker] = rangeAt(answer, 1).kvs.map((record) => proto.decodeKeyValue(record));
    const isLeftOver = marker?.lease === session.lease && this.#keys.get(key) === undefined;
    if (isLeftOver) void this.#keys.deleteMarker(marker);
    return state;
  }

  async #txn(
    message: proto.Encoded<"etcdserverpb.TxnRequest">,
    call: ProxiedCall,
  ): Promise<proto.Encoded<"etcdserverpb.TxnResponse"> | undefined> {
    const value = proto.decodeTxnRequest(message);
    const request = { case: "requestTxn", value } as const;
    if (writesOf(request).length > 0) return this.#write(request, message, call);
    const answer = this.#mayAnswer(call) ? readTxn(value, (key) => this.#current(key)) : undefined;
    if (answer === undefined) return call.pass(message);
    this.#deps.meters.leasedReads++;
    return proto.encodeTxnResponse(answer);
  }

  async #write(
    request: proto.RequestOpRequest,
    message: Uint8Array,
    call: ProxiedCall,
  ): Promise<Uint8Array> {
    // Let the member reject an empty key. Inside a transaction, the namespace's prefix would turn
    // it into a valid one.
    if (request.case !== "requestTxn" && request.value.key.length === 0) {
      return call.forward(message);
    }
    try {
      return encodeResponse(await guardedWrite(this.#deps, this.#keys, request, call));
    } catch (error) {
      if (!(error instanceof EtcdError) || !isRefusal(error)) throw error;
      // Authentication is enabled, so no proxy can keep a session and the guard is not needed.
      // Forward the plain write, because the user may only lack permission for the markers.
      this.#deps.session.suspend();
      return call.forward(message);
    }
  }
}

function encodeResponse(response: proto.ResponseOpResponse): Uint8Array {
  switch (response.case) {
    case "responsePut":
      return proto.encodePutResponse(response.value);
    case "responseDeleteRange":
      return proto.encodeDeleteRangeResponse(response.value);
    case "responseTxn":
      return proto.encodeTxnResponse(response.value);
    case "responseRange":
      return proto.encodeRangeResponse(response.value);
  }
}
