// Routes and checks raft's requests on the peer port (Handler in transport.go, http.go).
import { BytePieces, encodeUtf8, type Id64, id64Hex } from "../../../base/index.ts";
import { decodeMessage, type Message } from "../../../core/proto/index.ts";
import { minClusterVersion } from "../../../release/index.ts";
import type { HeaderFields, PeerRequest, PeerResponse } from "../../http/index.ts";
import type { TransportContext } from "../ports.ts";
import {
  clusterMismatchText,
  incompatibleText,
  probingPath,
  raftPath,
  snapshotPath,
  streamPath,
} from "../requests.ts";
import type { StreamType } from "../stream/stream-type.ts";
import { incompatibility, parsePeerVersion } from "../version.ts";
import { memberIdOf, replyError, replyNoContent, replyWrongMethod } from "./replies.ts";
import { SnapshotHandler, unknownSender } from "./snapshot-handler.ts";

export class Handlers {
  readonly #context: TransportContext;
  readonly #peers: PeerTable;
  readonly #clusterHeaders: HeaderFields;
  readonly #streamHeaders: HeaderFields;
  readonly #posts: PostHandler;
  readonly #streams: StreamHandler;
  readonly #snapshots: SnapshotHandler;

  constructor(context: TransportContext, peers: PeerTable) {
    this.#context = context;
    this.#peers = peers;
    this.#clusterHeaders = { "X-Etcd-Cluster-ID": context.clusterHex };
    this.#streamHeaders = {
      "X-Server-Version": context.options.serverVersion,
      ...this.#clusterHeaders,
    };
    this.#posts = new PostHandler(context);
    this.#streams = new StreamHandler(context, peers, this.#streamHeaders);
    this.#snapshots = new SnapshotHandler(context);
  }

  /** Handles every path under /raft. Unknown paths get 404. */
  handle(request: PeerRequest, response: PeerResponse): void {
    const { path } = request;
    if (path === raftPath) this.#post(request, response);
    else if (path.startsWith(`${streamPath}/`)) this.#stream(request, response);
    else if (path === snapshotPath) this.#snapshot(request, response);
    else if (path === probingPath) this.#probe(response);
    else replyError(response, 404, "404 page not found");
  }

  stop(): void {
    this.#snapshots.stop();
  }

  #post(request: PeerRequest, response: PeerResponse): void {
    if (request.method !== "POST") replyWrongMethod(response, "POST");
    else if (this.#admits(request, response, this.#clusterHeaders)) {
      this.#introduce(request);
      this.#posts.handle(request, response);
    }
  }

  #stream(request: PeerRequest, response: PeerResponse): void {
    if (request.method !== "GET") replyWrongMethod(response, "GET");
    else if (this.#admits(request, response, this.#streamHeaders)) {
      this.#streams.handle(request, response);
    }
  }

  #snapshot(request: PeerRequest, response: PeerResponse): void {
    // Closing keeps a refused sender from uploading gigabytes.
    const headers = { ...this.#clusterHeaders, Connection: "close" };
    if (request.method === "POST" && this.#admits(request, response, headers)) {
      this.#introduce(request);
      this.#snapshots.handle(request, response);
      return;
    }
    if (request.method !== "POST") replyWrongMethod(response, "POST");
    this.#context.counters.of(unknownSender).snapshotReceiveFailures++;
  }

  #probe(response: PeerResponse): void {
    const now = new Date(this.#context.options.clock.wallMs()).toISOString();
    const body = encodeUtf8(`{"OK":true,"Now":"${now}"}\n`);
    response.head(200, {
      "Content-Type": "text/plain; charset=utf-8",
      "Content-Length": String(body.length),
    });
    response.write(body);
    response.end();
  }

  #admits(request: PeerRequest, response: PeerResponse, headers: HeaderFields): boolean {
    const refusal = refusalOf(this.#context, request);
    if (refusal !== undefined) replyError(response, 412, refusal, headers);
    return refusal === undefined;
  }

  #introduce(request: PeerRequest): void {
    const from = memberIdOf(request.header("X-Server-From"));
    const urls = request.header("X-PeerURLs");
    if (from !== undefined && urls !== "") this.#peers.introduce(from, urls.split(","));
  }
}

// Checks a request's cluster id and versions (checkClusterCompatibilityFromHeader in http.go).
/** The text of the refusal (status 412), or undefined. Where Go's parser panics, we refuse. */
function refusalOf(context: TransportContext, request: PeerRequest): string | undefined {
  const { options } = context;
  const name = request.header("X-Server-From");
  const server = request.header("X-Server-Version");
  const minCluster = request.header("X-Min-Cluster-Version");
  const fields = {
    "local-member-id": context.localHex,
    "local-member-cluster-id": context.clusterHex,
    "local-member-server-version": options.serverVersion,
    "local-member-server-minimum-cluster-version": minClusterVersion,
    "remote-peer-server-name": name,
    "remote-peer-server-version": server,
    "remote-peer-server-minimum-cluster-version": minCluster,
  };
  const error = incompatibility(
    name,
    { server: parsePeerVersion(server), minCluster: parsePeerVersion(minCluster) },
    {
      server: parsePeerVersion(options.serverVersion),
      minCluster: parsePeerVersion(minClusterVersion),
    },
  );
  if (error !== undefined) {
    options.log.warn("failed version compatibility check", { ...fields, error });
    return incompatibleText;
  }
  const clusterId = request.header("X-Etcd-Cluster-ID");
  if (clusterId !== context.clusterHex) {
    const words = "request cluster ID mismatch";
    options.log.warn(words, { ...fields, "remote-peer-cluster-id": clusterId });
    return clusterMismatchText;
  }
  return undefined;
}

// GET /raft/stream/<type>/<id>: a peer opens the stream on which we send to it (streamHandler in http.go).
/** The peers of the transport, as its handlers see them. */
export interface PeerTable {
  hasPeer(id: Id64): boolean;
  /** Gives a peer the connection it dialled. */
  attach(id: Id64, type: StreamType, response: PeerResponse): void;
  /** Registers an unknown member's URLs. Invalid URLs are ignored. */
  introduce(id: Id64, urls: readonly string[]): void;
}

class StreamHandler {
  readonly #context: TransportContext;
  readonly #peers: PeerTable;
  readonly #headers: HeaderFields;

  constructor(context: TransportContext, peers: PeerTable, headers: HeaderFields) {
    this.#context = context;
    this.#peers = peers;
    this.#headers = headers;
  }

  /** Handles a request that has passed the compatibility check. */
  handle(request: PeerRequest, response: PeerResponse): void {
    const refuse = (status: number, text: string): void =>
      replyError(response, status, text, this.#headers);
    const type = typeOf(request.path);
    if (type === undefined) {
      this.#debug(request.path);
      refuse(404, "invalid path");
      return;
    }
    const fromText = baseOf(request.path);
    const from = memberIdOf(fromText);
    if (from === undefined) {
      this.#warn("failed to parse path into ID", { path: fromText });
      refuse(404, "invalid from");
      return;
    }
    const fromField = { "remote-peer-id-from": id64Hex(from) };
    if (this.#context.options.raft.isIdRemoved(from)) {
      this.#warn("rejected stream from remote peer because it was removed", fromField);
      refuse(410, "removed member");
      return;
    }
    const cluster = { "cluster-id": this.#context.clusterHex };
    if (!this.#peers.hasPeer(from)) {
      const urls = request.header("X-PeerURLs");
      if (urls !== "") this.#peers.introduce(from, urls.split(","));
      this.#warn("failed to find remote peer in cluster", { ...fromField, ...cluster });
      refuse(404, "error sender not found");
      return;
    }
    const to = request.header("X-Raft-To");
    if (to !== this.#context.localHex) {
      const fields = { "remote-peer-id-header": to, ...fromField, ...cluster };
      this.#warn("ignored streaming request; ID mismatch", fields);
      refuse(412, "to field mismatch");
      return;
    }
    response.head(200, this.#headers);
    this.#peers.attach(from, type, response);
  }

  #warn(words: string, fields: Record<string, string>): void {
    this.#context.options.log.warn(words, { ...this.#ids(), ...fields });
  }

  #debug(path: string): void {
    const words = "ignored unexpected streaming request path";
    this.#context.options.log.debug(words, { ...this.#ids(), path });
  }

  #ids(): Record<string, string> {
    const { localHex } = this.#context;
    return { "local-member-id": localHex, "remote-peer-id-stream-handler": localHex };
  }
}

function typeOf(path: string): StreamType | undefined {
  const directory = path.slice(0, path.lastIndexOf("/"));
  if (directory === `${streamPath}/msgapp`) return "msgapp";
  return directory === `${streamPath}/message` ? "message" : undefined;
}

const baseOf = (path: string): string => path.slice(path.lastIndexOf("/") + 1);

// POST /raft: one message in a body of its own (pipelineHandler of http.go).
class PostHandler {
  readonly #context: TransportContext;
  readonly #headers: HeaderFields;
  /** The total size of the bodies that are still being read. */
  #reading = 0;

  constructor(context: TransportContext) {
    this.#context = context;
    this.#headers = { "X-Etcd-Cluster-ID": context.clusterHex };
  }

  /** Handles a request that has passed the compatibility check. */
  handle(request: PeerRequest, response: PeerResponse): void {
    const { postBytesMax, postBytesMaxTogether } = this.#context.limits;
    const chunks = new BytePieces();
    let size = 0;
    let isOver = false;
    const finish = (): void => {
      isOver = true;
      this.#reading -= size;
    };
    request.read({
      onBytes: (bytes) => {
        if (isOver) return;
        size += bytes.length;
        this.#reading += bytes.length;
        if (size <= postBytesMax && this.#reading <= postBytesMaxTogether) {
          chunks.push(bytes);
          return;
        }
        finish();
        this.#unreadable(request, response, new Error("request body too large"));
        response.abort();
      },
      onEnd: () => {
        if (isOver) return;
        finish();
        this.#process(request, response, chunks.take());
      },
      onError: (error) => {
        if (isOver) return;
        finish();
        this.#unreadable(request, response, error);
      },
    });
  }

  #process(request: PeerRequest, response: PeerResponse, body: Uint8Array): void {
    const { options, counters } = this.#context;
    let message: Message;
    try {
      message = decodeMessage(body);
    } catch (error) {
      this.#warn("failed to unmarshal Raft message", error as Error);
      replyError(response, 400, "error unmarshalling raft message", this.#headers);
      counters.of(request.remoteAddress).receivedFailures++;
      return;
    }
    counters.of(id64Hex(message.from)).receivedBytes += body.length;
    options.raft.process(message, (error) => {
      if (error === undefined) {
        // Reply only after raft has stepped the message, so that success means delivered.
        replyNoContent(response, this.#headers);
        return;
      }
      this.#warn("failed to process Raft message", error);
      // Never answer 403: a Go sender would conclude that it was removed, and stop.
      replyError(response, 500, "error processing raft message", {
        ...this.#headers,
        Connection: "close",
      });
    });
  }

  #unreadable(request: PeerRequest, response: PeerResponse, error: Error): void {
    this.#warn("failed to read Raft message", error);
    replyError(response, 400, "error reading raft message", this.#headers);
    this.#context.counters.of(request.remoteAddress).receivedFailures++;
  }

  #warn(words: string, error: Error): void {
    this.#context.options.log.warn(words, { "local-member-id": this.#context.localHex, error });
  }
}
