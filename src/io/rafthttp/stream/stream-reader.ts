// The receiving end of a stream. It dials the other member, reads its messages, and dials again
// whenever the stream is lost (streamReader in rafthttp's stream.go).
import { type Id64, id64Hex, latin1FromBytes } from "../../../base/index.ts";
import type { Message } from "../../../core/raft/index.ts";
import type { Cancel } from "../../host/index.ts";
import type { PeerAnswerHead, PeerCall } from "../../http/index.ts";
import { isLinkHeartbeat, type StreamDecoder } from "../codec/stream-codec.ts";
import type { PeerCounters } from "../counters.ts";
import type { PeerStatus } from "../peer-status.ts";
import type { TransportContext } from "../ports.ts";
import {
  clusterMismatchText,
  identityHeaders,
  incompatibleText,
  memberRemovedText,
  streamPath,
} from "../requests.ts";
import type { UrlPicker } from "../url-picker.ts";
import { compareVersions, hasStreams, parsePeerVersion } from "../version.ts";
import { newDecoder, streamName, type StreamType } from "./stream-type.ts";

const refusalBytesMax = 4_096;

/** One connection attempt, and the stream if it succeeds. */
interface Dial {
  readonly url: string;
  call: PeerCall;
  /** Set once the stream is established. */
  decoder: StreamDecoder | undefined;
  /** Status and headers of a refusal. */
  head: PeerAnswerHead | undefined;
  refusal: string;
  /** When bytes last arrived, on the monotonic clock. */
  heardMs: number;
  cancelSilence: Cancel;
}

export interface StreamReaderDeps {
  readonly context: TransportContext;
  readonly peer: Id64;
  readonly type: StreamType;
  readonly picker: UrlPicker;
  readonly status: PeerStatus;
  /** Receives each decoded message. */
  readonly receive: (message: Message) => void;
  /** Called when a dial fails, with the number of dials that have failed in a row. */
  readonly dialFailed: (count: number) => void;
}

export class StreamReader {
  readonly #deps: StreamReaderDeps;
  readonly #context: TransportContext;
  readonly #counters: PeerCounters;
  #dial: Dial | undefined;
  #isStopped = false;
  #failedDials = 0;
  /** The earliest time of the dial after the next. */
  #nextDialMs = -Infinity;
  #cancelDial: Cancel = () => {};

  constructor(deps: StreamReaderDeps) {
    this.#deps = deps;
    this.#context = deps.context;
    this.#counters = deps.context.counters.of(id64Hex(deps.peer));
  }

  start(): void {
    this.#context.options.log.info("started stream reader with remote peer", this.#fields());
    this.#open();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelDial();
    this.#close();
    this.#context.options.log.info("stopped stream reader with remote peer", this.#fields());
  }

  #open(): void {
    const { context, type, picker, peer } = this.#deps;
    const url = picker.pick();
    const dial: Dial = {
      url,
      call: noCall,
      decoder: undefined,
      head: undefined,
      refusal: "",
      heardMs: context.options.clock.nowMs(),
      cancelSilence: () => {},
    };
    this.#dial = dial;
    const address = `${url}${streamPath}/${type}/${context.localHex}`;
    const headers = { ...identityHeaders(context), "X-Raft-To": id64Hex(peer) };
    context.options.log.debug("dial stream reader", {
      from: context.localHex,
      to: id64Hex(peer),
      address,
    });
    dial.call = context.options.dialer.open(
      { method: "GET", url: address, headers, connection: "own" },
      {
        onHead: (head) => this.#answered(dial, head),
        onBytes: (bytes) => this.#onBytes(dial, bytes),
        onEnd: () => this.#ended(dial),
        onError: (error) => this.#failed(dial, error),
        onDrain: () => {},
      },
    );
    this.#watchSilence(dial, context.limits.dialTimeoutMs);
  }

  #answered(dial: Dial, head: PeerAnswerHead): void {
    const { context, type, peer, status } = this.#deps;
    const remote = parsePeerVersion(head.header("X-Server-Version"));
    const local = parsePeerVersion(context.options.serverVersion)!;
    if (remote === undefined || (compareVersions(remote, local) < 0 && !hasStreams(remote))) {
      this.#close();
      // As in etcd, a peer that does not support streams is not marked inactive.
      this.#deps.picker.unreachable(dial.url);
      this.#openLater();
      return;
    }
    dial.head = head;
    if (head.status !== 200) return;
    dial.decoder = newDecoder(type, context.options.id, peer);
    const dialledMs = dial.heardMs;
    dial.heardMs = context.options.clock.nowMs();
    context.options.raft.reportRoundTrip?.(peer, dial.heardMs - dialledMs);
    dial.cancelSilence();
    this.#watchSilence(dial, context.limits.readTimeoutMs);
    this.#failedDials = 0;
    status.streamOpened();
    const words = "established TCP streaming connection with remote peer";
    context.options.log.info(words, this.#fields());
  }

  #onBytes(dial: Dial, bytes: Uint8Array): void {
    const { decoder } = dial;
    if (decoder === undefined) {
      if (dial.refusal.length < refusalBytesMax) dial.refusal += latin1FromBytes(bytes);
      return;
    }
    dial.heardMs = this.#context.options.clock.nowMs();
    this.#counters.receivedBytes += bytes.length;
    try {
      decoder.feed(bytes);
      for (let message = decoder.next(); message !== undefined; message = decoder.next()) {
        if (isLinkHeartbeat(message)) continue;
        this.#deps.receive(message);
        // Handling a message may have closed this stream.
        if (this.#dial !== dial) return;
      }
    } catch (error) {
      this.#lost(dial, error as Error, "broken");
    }
  }

  #ended(dial: Dial): void {
    if (dial.decoder === undefined) this.#refused(dial);
    else this.#lost(dial, new Error("EOF"), "ended");
  }

  #failed(dial: Dial, error: Error): void {
    if (dial.decoder !== undefined) {
      this.#lost(dial, error, "broken");
      return;
    }
    this.#deps.picker.unreachable(dial.url);
    this.#notOpened(error.message);
  }

  /** Handles a response that rejects the stream. */
  #refused(dial: Dial): void {
    const { context, peer, picker } = this.#deps;
    const { log, raft } = context.options;
    const bodyText = dial.refusal.replace(/\n$/, "");
    const status = dial.head?.status ?? 0;
    picker.unreachable(dial.url);
    if (status === 410) {
      this.#notOpened(memberRemovedText);
      raft.localMemberRemoved();
    } else if (status === 404) {
      this.#notOpened(`peer ${id64Hex(peer)} failed to find local node ${context.localHex}`);
    } else if (status !== 412) {
      this.#notOpened(`unhandled http status ${status}`);
    } else if (bodyText === incompatibleText) {
      const words = "request sent was ignored by remote peer due to server version incompatibility";
      log.warn(words, { ...this.#ids(), error: bodyText });
      this.#notOpened(bodyText);
    } else if (bodyText === clusterMismatchText) {
      log.warn("request sent was ignored by remote peer due to cluster ID mismatch", {
        ...this.#ids(),
        "remote-peer-cluster-id": dial.head?.header("X-Etcd-Cluster-ID"),
        "local-member-cluster-id": context.clusterHex,
        error: bodyText,
      });
      this.#notOpened(bodyText);
    } else this.#notOpened(`unhandled error "${bodyText}" when precondition failed`);
  }

  #notOpened(reason: string): void {
    this.#close();
    this.#deps.status.deactivate(streamName[this.#deps.type], "dial", reason);
    this.#openLater();
    this.#deps.dialFailed(++this.#failedDials);
  }

  /** Handles the end of an established stream. An orderly end by the peer is not a failure. */
  #lost(dial: Dial, error: Error, how: "ended" | "broken"): void {
    const { context, status, type } = this.#deps;
    const words = "lost TCP streaming connection with remote peer";
    context.options.log.warn(words, { ...this.#fields(), error });
    if (this.#dial === dial) this.#close();
    if (how !== "ended") status.deactivate(streamName[type], "read", error.message);
    this.#openLater();
  }

  /** One timer per stream checks when bytes last arrived. */
  #watchSilence(dial: Dial, timeoutMs: number): void {
    const { clock } = this.#context.options;
    const left = dial.heardMs + timeoutMs - clock.nowMs();
    dial.cancelSilence = clock.after(Math.max(left, 1), () => {
      if (dial.heardMs + timeoutMs > clock.nowMs()) this.#watchSilence(dial, timeoutMs);
      else {
        dial.call.abort();
        this.#failed(dial, new Error("i/o timeout"));
      }
    });
  }

  /**
   * Schedules the next dial. Dials are rate-limited as in etcd, by a token bucket with one token.
   */
  #openLater(): void {
    if (this.#isStopped) return;
    const { clock } = this.#context.options;
    const now = clock.nowMs();
    const at = Math.max(now, this.#nextDialMs);
    this.#nextDialMs = at + this.#context.limits.dialIntervalMs;
    this.#cancelDial = clock.after(at - now, () => {
      if (!this.#isStopped) this.#open();
    });
  }

  #close(): void {
    const dial = this.#dial;
    if (dial === undefined) return;
    this.#dial = undefined;
    dial.cancelSilence();
    dial.call.abort();
  }

  #ids(): Record<string, string> {
    return {
      "local-member-id": this.#context.localHex,
      "remote-peer-id": id64Hex(this.#deps.peer),
    };
  }

  #fields(): Record<string, string> {
    return { "stream-reader-type": streamName[this.#deps.type], ...this.#ids() };
  }
}

const noCall: PeerCall = { write: () => true, end: () => {}, abort: () => {} };
