// Clients of the JSON gateway that keep the framing: each HTTP chunk or WebSocket frame is one message.
import { connect, type Socket } from "node:net";

/** `short` can take the member's short path, and `closing` always goes through Node's HTTP server. */
export const transports = ["short", "closing", "websocket"] as const;
type Transport = (typeof transports)[number];

export const socketTo = (endpoint: string): Socket =>
  connect(Number(endpoint.split(":")[1]), "127.0.0.1");

export class FramedClient {
  readonly messages: string[] = [];
  readonly socket: Socket;
  pongs = 0;
  readonly #isWebSocket: boolean;
  #head: string | undefined;
  #unread = "";
  /** The length at which `#unread` holds a whole chunk or frame. */
  #needed = 0;

  constructor(endpoint: string, transport: Transport, path: string, request: object) {
    const body = JSON.stringify(request);
    this.#isWebSocket = transport === "websocket";
    this.socket = socketTo(endpoint).setEncoding("latin1");
    const upgrade = [
      "Connection: Upgrade",
      "Upgrade: websocket",
      "Sec-WebSocket-Version: 13",
      `Sec-WebSocket-Key: ${"A".repeat(22)}==`,
    ];
    const post = [
      `Connection: ${transport === "short" ? "keep-alive" : "close"}`,
      `Content-Length: ${body.length}`,
    ];
    const [method, fields, rest] = this.#isWebSocket ? ["GET", upgrade, ""] : ["POST", post, body];
    this.socket.write(
      [`${method} ${path} HTTP/1.1`, "Host: localhost", ...fields, "", rest].join("\r\n"),
    );
    if (this.#isWebSocket) this.socket.once("data", () => this.send(body));
    this.socket.on("error", () => {});
    this.socket.on("data", (text: string) => {
      this.#unread += text;
      while (this.#unread.length >= this.#needed && this.#take());
    });
  }

  /** Sends a WebSocket message, with a mask of zeros. */
  send(text: string): void {
    const head = Buffer.alloc(14);
    head.set([0x81, 0xff]);
    head.writeUInt32BE(text.length, 6);
    this.socket.write(Buffer.concat([head, Buffer.from(text)]));
  }

  ping(): void {
    this.socket.write(Uint8Array.of(0x89, 0x80, 0, 0, 0, 0));
  }

  #take(): boolean {
    const bounds = this.#bounds();
    if (bounds === undefined) return false;
    const [start, length, trailer] = bounds;
    this.#needed = start + length + trailer;
    if (this.#unread.length < this.#needed) return false;
    const content = this.#unread.slice(start, start + length);
    if (this.#head === undefined) this.#head = content;
    else if (this.#unread.startsWith("\x8a")) this.pongs++;
    // Go sends the line break after a long message as a chunk of its own.
    else if (content.trim() !== "" && !this.#unread.startsWith("\x88")) this.messages.push(content);
    this.#unread = this.#unread.slice(this.#needed);
    this.#needed = 1;
    return true;
  }

  #bounds(): [start: number, length: number, trailer: number] | undefined {
    const unread = this.#unread;
    if (this.#head === undefined)
      return unread.includes("\r\n\r\n") ? [0, unread.indexOf("\r\n\r\n"), 4] : undefined;
    if (this.#isWebSocket) {
      const head = Buffer.from(unread.slice(0, 10), "latin1");
      const start = head[1] === 127 ? 10 : head[1] === 126 ? 4 : 2;
      if (head.length < start) return undefined;
      return [
        start,
        start === 10 ? head.readUInt32BE(6) : start === 4 ? head.readUInt16BE(2) : head[1]!,
        0,
      ];
    }
    const whole = /content-length: (\d+)/i.exec(this.#head)?.[1];
    if (whole !== undefined) return [0, Number(whole), 0];
    return unread.includes("\r\n")
      ? [unread.indexOf("\r\n") + 2, Number.parseInt(unread, 16), 2]
      : undefined;
  }

  [Symbol.dispose](): void {
    this.socket.destroy();
  }
}
