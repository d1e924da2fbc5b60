// Implements --experimental-serializable-ordering: a serializable read never returns an older
// revision than an earlier response of this proxy (client/v3/ordering).
import { Code, EtcdError } from "../../../core/errors/index.ts";
import * as proto from "../../../core/proto/index.ts";
import type { GrpcChannel } from "../../../io/grpc-client/index.ts";
import type { Clock } from "../../../io/host/index.ts";
import type { ProxyMeters } from "../metrics.ts";
import { rewriting, type Upstream } from "../upstream.ts";
import { branchesOf } from "./key-ranges.ts";
import {
  type AnyHandler,
  byPath,
  handling,
  kvPaths,
  revisionOf,
  sleep,
  type ProxiedCall,
} from "./unary.ts";

/** A read fails after this many stale responses for each endpoint. */
const attemptsPerEndpoint = 5;
const orderingRetryMs = 20;

const noGreaterRevision = new EtcdError(
  Code.Unknown,
  "etcdclient: no cluster members have a revision higher than the previously received revision",
);

type Channel = Upstream & Pick<GrpcChannel, "endpoints" | "switchEndpoint">;

export class Ordering {
  /** The highest revision sent to a client. Zero until the cluster has responded. */
  revision = 0;
  readonly upstream: Upstream;
  readonly #channel: Channel;
  readonly #clock: Clock;
  readonly #meters: ProxyMeters;
  #switches = 0;

  constructor(channel: Channel, clock: Clock, meters: ProxyMeters) {
    this.#channel = channel;
    this.#clock = clock;
    this.#meters = meters;
    const linearizable: AnyHandler = (message, call) => this.#linearizable(message, call);
    const handlerOf = byPath({
      [kvPaths.range]: (message, call) => this.#range(message, call),
      [kvPaths.txn]: (message, call) => this.#txn(message, call),
      [kvPaths.put]: linearizable,
      [kvPaths.deleteRange]: linearizable,
    });
    // Streamed ranges are made linearizable. Their header comes last, when it is too late to retry
    // on another member.
    const streams = rewriting(channel, {
      [kvPaths.rangeStream]: { request: linearizableRange, response: this.#noteChunk.bind(this) },
    });
    this.upstream = handling(streams, handlerOf);
  }

  /**
   * The first read is made linearizable, because clients may have seen newer revisions through an
   * earlier run of the proxy.
   */
  async #range(
    message: proto.Encoded<"etcdserverpb.RangeRequest">,
    call: ProxiedCall,
  ): Promise<proto.Encoded<"etcdserverpb.RangeResponse">> {
    if (this.revision === 0) return this.#linearizable(linearizableRange(message), call);
    const { serializable } = proto.decodeRangeRequest(message);
    return serializable ? this.#serializable(message, call) : this.#linearizable(message, call);
  }

  async #txn(
    message: proto.Encoded<"etcdserverpb.TxnRequest">,
    call: ProxiedCall,
  ): Promise<proto.Encoded<"etcdserverpb.TxnResponse">> {
    const txn = proto.decodeTxnRequest(message);
    const ops = branchesOf(txn);
    const reads = ops.flatMap(({ request }) =>
      request?.case === "requestRange" && request.value.serializable ? [request.value] : [],
    );
    if (reads.length < ops.length) return this.#linearizable(message, call);
    if (this.revision > 0 || reads.length === 0) return this.#serializable(message, call);
    for (const read of reads) read.serializable = false;
    return this.#linearizable(proto.encodeTxnRequest(txn), call);
  }

  async #linearizable(message: Uint8Array, call: ProxiedCall): Promise<Uint8Array> {
    const before = this.revision;
    const answer = await call.forward(message);
    const revision = revisionOf(answer);
    // A linearizable response has a lower revision only if the cluster was restored from a backup.
    // Follow it back in that case.
    this.revision = revision < before ? revision : Math.max(this.revision, revision);
    return answer;
  }

  async #serializable(message: Uint8Array, call: ProxiedCall): Promise<Uint8Array> {
    const before = this.revision;
    for (let left = attemptsPerEndpoint * this.#channel.endpoints.length; left > 0; left--) {
      const switches = this.#switches;
      const answer = await call.forward(message);
      const revision = revisionOf(answer);
      if (revision >= before) {
        if (before > 0) this.revision = Math.max(this.revision, revision);
        return answer;
      }
      this.#meters.orderViolations++;
      // Concurrent reads that got stale responses switch the endpoint only once.
      if (switches === this.#switches) {
        this.#switches++;
        this.#channel.switchEndpoint();
      }
      await sleep(this.#clock, orderingRetryMs);
    }
    throw noGreaterRevision;
  }

  #noteChunk(bytes: Uint8Array): Uint8Array {
    const header = proto.decodeRangeStreamResponse(bytes).rangeResponse?.header;
    this.revision = Math.max(this.revision, header?.revision ?? 0);
    return bytes;
  }
}

const linearizableRange = (message: Uint8Array): Uint8Array =>
  proto.encodeRangeRequest({ ...proto.decodeRangeRequest(message), serializable: false });
