// Writes an HTTP/1.1 response straight to its socket, with the same bytes as Node's server.
import type { Socket } from "node:net";
import { sendProgressOf, writeAtOnce } from "../node-internals/index.ts";
import { STATUS_CODES } from "./node-http.ts";

/** Header names and values, alternating. */
type Fields = readonly string[];

const linesOf = (fields: Fields): string =>
  fields.map((text, at) => text.replaceAll(/[^ -~]/g, " ") + (at % 2 ? "\r\n" : ": ")).join("");

let lastStart = { status: 0, first: [] as Fields, fields: [] as Fields, text: "" };

/** Builds the status line and the headers. It caches them, because most responses repeat the last one's. */
function startOf(status: number, first: Fields, fields: Fields): string {
  if (lastStart.status !== status || lastStart.first !== first || lastStart.fields !== fields) {
    const line = `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? "unknown"}\r\n`;
    lastStart = { status, first, fields, text: [line, linesOf(first), linesOf(fields)].join("") };
  }
  return lastStart.text;
}

let lastDate = { second: 0, text: "" };

function dateAndConnection(): string {
  const second = Math.floor(Date.now() / 1000);
  if (second !== lastDate.second) {
    const date = new Date(second * 1000).toUTCString();
    lastDate = { second, text: linesOf(["Date", date, "Connection", "keep-alive"]) };
  }
  return lastDate.text;
}

export class PlainAnswer {
  onDrain: (() => void) | undefined = undefined;
  /** Called if the connection closes before the response is complete. */
  onGone: (() => void) | undefined = undefined;
  readonly #socket: Socket;
  readonly #first: Fields;
  readonly #done: () => void;
  #state: "new" | "begun" | "done" = "new";

  /** The response begins with the headers `first`. `done` is called when it is complete. */
  constructor(socket: Socket, first: Fields, done: () => void) {
    this.#socket = socket;
    this.#first = first;
    this.#done = done;
  }

  get waitingBytes(): number {
    return this.#socket.writableLength;
  }

  get sendProgress(): number {
    return sendProgressOf(this.#socket);
  }

  /** Sends the complete response in one write. */
  answer(status: number, fields: Fields, body: string): void {
    if (this.#state !== "new") return;
    const start = startOf(status, this.#first, fields);
    const length = `Content-Length: ${Buffer.byteLength(body)}\r\n`;
    this.#end(`${start}${length}${dateAndConnection()}\r\n${body}`);
  }

  /** Begins a response of unknown length. */
  begin(status: number, fields: Fields): void {
    if (this.#state !== "new") return;
    this.#state = "begun";
    const start = startOf(status, this.#first, fields);
    this.#gather(`${start}${dateAndConnection()}Transfer-Encoding: chunked\r\n\r\n`);
  }

  chunk(chunk: string | Uint8Array): void {
    // An empty chunk would end the body.
    if (this.#state !== "begun" || chunk.length === 0) return;
    this.#gather(`${Buffer.byteLength(chunk).toString(16)}\r\n`, chunk, "\r\n");
  }

  /** Sends a part of a chunk that the caller frames. */
  part(bytes: string | Uint8Array): void {
    if (this.#state === "begun") this.#gather(bytes);
  }

  finish(): void {
    if (this.#state === "begun") this.#end("0\r\n\r\n");
  }

  abort(): void {
    this.#socket.destroy();
  }

  /** Corks the socket, so that the writes of one callback are sent together. */
  #gather(...pieces: (string | Uint8Array)[]): void {
    const socket = this.#socket;
    if (!socket.writable) return;
    if (socket.writableCorked === 0) {
      socket.cork();
      process.nextTick(() => socket.uncork());
    }
    for (const piece of pieces) socket.write(piece);
  }

  #end(text: string): void {
    this.#state = "done";
    const rest = writeAtOnce(this.#socket, Buffer.from(text));
    if (rest !== undefined && this.#socket.writable) this.#socket.write(rest);
    this.#done();
  }
}
