// The transport between this member and its peers (rafthttp transport.go).
import { assert, enumName, type Id64, id64Hex, peerUrls, zeroId } from "../../base/index.ts";
import { type Message, MessageType } from "../../core/raft/index.ts";
import type { PeerRequest, PeerResponse } from "../http/index.ts";
import { TransportCounters } from "./counters.ts";
import { type Channel, Peer } from "./peer.ts";
import { Remote } from "./remote.ts";
import { defaultTransportLimits, type TransportContext, type TransportOptions } from "./ports.ts";
import { Probe } from "./probe.ts";
import { Handlers } from "./server/handlers.ts";
import type { PeerTable } from "./server/stream-handler.ts";
import type { OutgoingSnapshot } from "./snapshot/snapshot-sender.ts";
import type { StreamType } from "./stream/stream-type.ts";
import { parsePeerVersion } from "./version.ts";

export class Transport {
  readonly #context: TransportContext;
  readonly #handlers: Handlers;
  readonly #peers = new Map<Id64, Peer>();
  readonly #probes = new Map<Id64, readonly Probe[]>();
  readonly #remotes = new Map<Id64, Remote>();
  #isStopped = false;

  constructor(options: TransportOptions) {
    assert(parsePeerVersion(options.serverVersion) !== undefined, "our own version is a version");
    this.#context = {
      options,
      limits: { ...defaultTransportLimits, ...options.limits },
      counters: new TransportCounters(),
      localHex: id64Hex(options.id),
      clusterHex: id64Hex(options.clusterId),
    };
    this.#handlers = new Handlers(this.#context, this.#table());
  }

  /** The metrics' counters, by member id in hex, or by address for an unknown caller. */
  get counters(): TransportCounters {
    return this.#context.counters;
  }

  /** Handles a request whose path is `/raft` or begins with `/raft/`. */
  handle(request: PeerRequest, response: PeerResponse): void {
    this.#handlers.handle(request, response);
  }

  /**
   * Sends messages, in order within each channel. Those without a known receiver are dropped. They may
   * be read later, so they must not change.
   */
  send(messages: readonly Message[]): void {
    for (const message of messages) {
      if (message.to === zeroId) continue;
      const peer = this.#peers.get(message.to);
      if (peer === undefined) this.#sendToRemote(message);
      else peer.send(message);
    }
    for (const peer of this.#peers.values()) peer.flush();
  }

  /** The channel that a message of this type would take to the member now. */
  channelOf(id: Id64, type: number): Channel {
    return this.#peers.get(id)?.channelOf(type) ?? "pipeline";
  }

  /** Sends a snapshot on its own connection, and reports the outcome to raft. */
  sendSnapshot(snapshot: OutgoingSnapshot): void {
    const peer = this.#peers.get(snapshot.message.to);
    if (peer !== undefined) peer.sendSnapshot(snapshot);
    else snapshot.source.close(new Error("member not found"));
  }

  /** Adds a member of the cluster. Does nothing if it is known already. */
  addPeer(id: Id64, urls: readonly string[]): void {
    assert(!this.#isStopped, "transport stopped");
    if (this.#peers.has(id)) return;
    const checked = dialedUrls(urls);
    // Free the remote's slot.
    this.#remotes.get(id)?.stop();
    this.#remotes.delete(id);
    this.#peers.set(id, new Peer(this.#context, id, checked));
    this.#probe(id, checked);
    this.#info("added remote peer", {
      "remote-peer-id": id64Hex(id),
      "remote-peer-urls": [...urls],
    });
  }

  /** Adds a member that is not in our membership yet. It gets messages by POST until `addPeer`. */
  addRemote(id: Id64, urls: readonly string[]): void {
    this.#addRemote(id, dialedUrls(urls));
  }

  removePeer(id: Id64): void {
    const peer = this.#peers.get(id);
    const fields = {
      "local-member-id": this.#context.localHex,
      "removed-remote-peer-id": id64Hex(id),
    };
    const { log } = this.#context.options;
    if (peer === undefined) {
      log.warn("skipped removing already removed peer", fields);
      return;
    }
    peer.stop();
    this.#peers.delete(id);
    this.#stopProbes(id);
    log.info("removed remote peer", fields);
  }

  removeAllPeers(): void {
    for (const id of this.#peers.keys()) this.removePeer(id);
  }

  updatePeer(id: Id64, urls: readonly string[]): void {
    const peer = this.#peers.get(id);
    if (peer === undefined) return;
    const checked = dialedUrls(urls);
    peer.update(checked);
    this.#stopProbes(id);
    this.#probe(id, checked);
    this.#info("updated remote peer", {
      "updated-remote-peer-id": id64Hex(id),
      "updated-remote-peer-urls": [...urls],
    });
  }

  /** When the peer became active, on the monotonic clock; undefined while it is not. */
  activeSinceMs(id: Id64): number | undefined {
    return this.#peers.get(id)?.activeSinceMs;
  }

  /** Returns a peer's probe results for the metrics, or undefined before its first response. */
  roundTrip(id: Id64): { readonly smoothedMs: number; readonly clockDriftMs: number } | undefined {
    const probe = this.#probes.get(id)?.find(({ isHealthy }) => isHealthy);
    if (probe === undefined) return undefined;
    return { smoothedMs: probe.smoothedRoundTripMs, clockDriftMs: probe.clockDriftMs };
  }

  activePeers(): number {
    let count = 0;
    for (const peer of this.#peers.values()) if (peer.activeSinceMs !== undefined) count++;
    return count;
  }

  /**
   * Closes all connections. Requests that arrive later are rejected, or end when their HTTP server
   * closes.
   */
  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    for (const remote of this.#remotes.values()) remote.stop();
    for (const peer of this.#peers.values()) peer.stop();
    for (const id of this.#probes.keys()) this.#stopProbes(id);
    this.#remotes.clear();
    this.#peers.clear();
    this.#handlers.stop();
    this.#context.options.dialer.close();
  }

  #sendToRemote(message: Message): void {
    const remote = this.#remotes.get(message.to);
    if (remote !== undefined) {
      remote.send(message);
      return;
    }
    const { log } = this.#context.options;
    if (!log.debugging) return;
    log.debug("ignored message send request; unknown remote peer target", {
      type: enumName(MessageType, message.type),
      "unknown-target-peer-id": id64Hex(message.to),
    });
  }

  #addRemote(id: Id64, urls: readonly string[]): void {
    if (this.#isStopped || this.#peers.has(id) || this.#remotes.has(id)) return;
    this.#remotes.set(id, new Remote(this.#context, id, urls));
    this.#info("added new remote peer", {
      "remote-peer-id": id64Hex(id),
      "remote-peer-urls": urls,
    });
  }

  /** Validates the URLs that an unknown member claims, and keeps a bounded number of such members. */
  #introduce(id: Id64, texts: readonly string[]): void {
    const urls = texts.length > urlsMax ? undefined : peerUrls(texts);
    const { remotesMax } = this.#context.limits;
    if (urls === undefined || id === zeroId || this.#remotes.size >= remotesMax) return;
    this.#addRemote(id, urls.map(withoutQuery));
  }

  #table(): PeerTable {
    return {
      hasPeer: (id) => this.#peers.has(id),
      attach: (id: Id64, type: StreamType, response: PeerResponse) => {
        this.#peers.get(id)!.attach(type, response);
      },
      introduce: (id, urls) => this.#introduce(id, urls),
    };
  }

  #probe(id: Id64, urls: readonly string[]): void {
    const probes = (["pooled", "own"] as const).map(
      (kind) => new Probe(this.#context, id, kind, urls),
    );
    this.#probes.set(id, probes);
  }

  #stopProbes(id: Id64): void {
    for (const probe of this.#probes.get(id) ?? []) probe.stop();
    this.#probes.delete(id);
  }

  #info(words: string, fields: Record<string, unknown>): void {
    const local = { "local-member-id": this.#context.localHex };
    this.#context.options.log.info(words, { ...local, ...fields });
  }
}

/**
 * Returns the URLs to dial. An invalid URL is kept, because Go's etcd may have stored one that we
 * would reject. Dialling it then fails, and the failure is logged.
 */
const dialedUrls = (urls: readonly string[]): string[] =>
  (peerUrls(urls) ?? urls).map(withoutQuery);

/** The most URLs that an unknown member may claim. */
const urlsMax = 32;

/** Cuts off the query, because paths are appended to the URL. */
const withoutQuery = (url: string): string => url.replace(/[?#].*$/, "");
