// Reads the body of a peer's stream from its socket, once Node's client has read the head
// (docs/adr/0030-short-paths.md).
import type { ClientRequest, IncomingMessage } from "node:http";
import { adoptSocket, decryptIntoShared } from "../node-internals/index.ts";
import { ChunkReader } from "./chunk-reader.ts";
import type { PeerCallEvents } from "./peer-exchange.ts";

export type BodyEvents = Pick<PeerCallEvents, "onBytes" | "onEnd" | "onError">;

const headEnd = "\r\n\r\n";

export class DirectBody {
  #firstRead: Buffer | undefined;

  /** The request must have a connection of its own, and no body. */
  constructor(request: ClientRequest) {
    request.once("socket", (socket) => {
      socket.prependOnceListener("data", (bytes: Buffer) => (this.#firstRead = bytes));
    });
  }

  /** Returns false if the body is left to Node, as for any unusual answer. */
  read({ socket, headers }: IncomingMessage, events: BodyEvents): boolean {
    const first = this.#firstRead;
    const isOrdinary = first?.indexOf("HTTP/1.1 200 ") === 0 && first.includes(headEnd);
    if (!isOrdinary || headers["transfer-encoding"] !== "chunked") return false;
    const chunks = new ChunkReader(events.onBytes);
    const push = (bytes: Uint8Array, length: number): void => {
      const outcome = chunks.push(bytes, length);
      if (outcome === undefined) return;
      if (outcome === "ended") events.onEnd();
      else events.onError(new Error("malformed chunked encoding"));
      socket.destroy();
    };
    const adopted = adoptSocket(socket, push);
    if (adopted !== undefined) {
      // Request and agent still know the old socket. Node reports its end as an aborted answer.
      socket.once("close", () => adopted.destroy());
      adopted.once("close", () => socket.destroy());
      adopted.on("error", events.onError);
    } else if (!decryptIntoShared(socket, push)) return false;
    const rest = first.subarray(first.indexOf(headEnd) + headEnd.length);
    push(rest, rest.length);
    return true;
  }
}
