// --namespace: adds a prefix to the keys of requests, and takes it off those of responses
// (client/v3/namespace). As in etcd, the lock and election services are not covered.
import { compareBytes } from "../../base/index.ts";
import { errors } from "../../core/errors/index.ts";
import * as proto from "../../core/proto/index.ts";
import { withPrefix } from "./kv/key-ranges.ts";
import { rewriting, type Upstream } from "./upstream.ts";

interface KeyRange {
  key: Uint8Array;
  rangeEnd?: Uint8Array;
}

/** Changes decoded messages in place. */
class Namespace {
  readonly #prefix: Uint8Array;

  constructor(prefix: Uint8Array) {
    this.#prefix = prefix;
  }

  enter(range: KeyRange): void {
    const { key, rangeEnd } = withPrefix(this.#prefix, range);
    range.key = key;
    if (rangeEnd.length > 0) range.rangeEnd = rangeEnd;
  }

  /** Like `enter`, but rejects an empty key. Once it has the prefix, the member would accept it. */
  enterChecked(range: KeyRange): void {
    if (range.key.length === 0) throw errors.emptyKey();
    this.enter(range);
  }

  enterTxn({ compare, success, failure }: proto.TxnRequest): void {
    for (const one of compare) this.enter(one);
    for (const { request } of [...success, ...failure]) {
      if (request?.case === "requestTxn") this.enterTxn(request.value);
      else if (request !== undefined) this.enter(request.value);
    }
  }

  leave(response: object): void {
    const found = response as Partial<
      proto.RangeResponse & proto.PutResponse & proto.DeleteRangeResponse
    >;
    if (found.kvs !== undefined) found.kvs = found.kvs.map((record) => this.#stripped(record));
    if (found.prevKvs !== undefined)
      found.prevKvs = found.prevKvs.map((record) => this.#stripped(record));
    if (found.prevKv !== undefined) found.prevKv = this.#stripped(found.prevKv);
  }

  leaveTxn({ responses }: proto.TxnResponse): void {
    for (const { response } of responses) {
      if (response?.case === "responseTxn") this.leaveTxn(response.value);
      else if (response !== undefined) this.leave(response.value);
    }
  }

  leaveWatch(response: proto.WatchResponse): void {
    response.events = response.events.map((bytes) => {
      const { type, kv, prevKv } = proto.decodeEvent(bytes);
      return proto.encodeEvent({
        type,
        kv: kv && this.#stripped(kv),
        prevKv: prevKv && this.#stripped(prevKv),
      });
    });
  }

  /** A lease may also hold keys of other namespaces, which stay hidden. */
  leaveLease(response: proto.LeaseTimeToLiveResponse): void {
    const prefix = this.#prefix;
    response.keys = response.keys
      .filter((key) => compareBytes(key.subarray(0, prefix.length), prefix) === 0)
      .map((key) => key.subarray(prefix.length));
  }

  #stripped(record: Uint8Array): Uint8Array {
    const decoded = proto.decodeKeyValue(record);
    return proto.encodeKeyValue({ ...decoded, key: decoded.key.subarray(this.#prefix.length) });
  }
}

const changing =
  <Message, Name extends string>(
    decode: (bytes: proto.Encoded<Name>) => Message,
    encode: (message: Message) => proto.Encoded<Name>,
    change: (message: Message) => void,
  ) =>
  (bytes: proto.Encoded<Name>): proto.Encoded<Name> => {
    const message = decode(bytes);
    change(message);
    return encode(message);
  };

export function namespaced(upstream: Upstream, prefix: Uint8Array): Upstream {
  const space = new Namespace(prefix);
  const enter = (range: KeyRange): void => space.enterChecked(range);
  const leave = (response: object): void => space.leave(response);
  const range = changing(proto.decodeRangeRequest, proto.encodeRangeRequest, enter);
  return rewriting(upstream, {
    "/etcdserverpb.KV/Range": {
      request: range,
      response: changing(proto.decodeRangeResponse, proto.encodeRangeResponse, leave),
    },
    "/etcdserverpb.KV/RangeStream": {
      request: range,
      response: changing(
        proto.decodeRangeStreamResponse,
        proto.encodeRangeStreamResponse,
        (chunk) => space.leave(chunk.rangeResponse ?? {}),
      ),
    },
    "/etcdserverpb.KV/Put": {
      request: changing(proto.decodePutRequest, proto.encodePutRequest, enter),
      response: changing(proto.decodePutResponse, proto.encodePutResponse, leave),
    },
    "/etcdserverpb.KV/DeleteRange": {
      request: changing(proto.decodeDeleteRangeRequest, proto.encodeDeleteRangeRequest, enter),
      response: changing(proto.decodeDeleteRangeResponse, proto.encodeDeleteRangeResponse, leave),
    },
    "/etcdserverpb.KV/Txn": {
      request: changing(proto.decodeTxnRequest, proto.encodeTxnRequest, (txn) =>
        space.enterTxn(txn),
      ),
      response: changing(proto.decodeTxnResponse, proto.encodeTxnResponse, (txn) =>
        space.leaveTxn(txn),
      ),
    },
    "/etcdserverpb.Watch/Watch": {
      request: changing(proto.decodeWatchRequest, proto.encodeWatchRequest, ({ requestUnion }) => {
        if (requestUnion?.case === "createRequest") space.enter(requestUnion.value);
      }),
      response: changing(proto.decodeWatchResponse, proto.encodeWatchResponse, (one) =>
        space.leaveWatch(one),
      ),
    },
    "/quoratepb.Authors/Authors": {
      request: changing(proto.decodeAuthorsRequest, proto.encodeAuthorsRequest, ({ changes }) => {
        for (const change of changes) enter(change);
      }),
    },
    "/etcdserverpb.Lease/LeaseTimeToLive": {
      response: changing(
        proto.decodeLeaseTimeToLiveResponse,
        proto.encodeLeaseTimeToLiveResponse,
        (one) => space.leaveLease(one),
      ),
    },
  });
}
