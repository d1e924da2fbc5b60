// A connection that is queued for its handshake. It is read meanwhile, because that is the only way
// to notice that its client has given up. A handshake for such a client would only delay those who
// are still waiting.
import type { Socket } from "node:net";

/** A ClientHello with a post-quantum key share has about 1,500 bytes. */
const helloBytesMax = 4096;

export class WaitingSocket {
  readonly socket: Socket;
  #first: Buffer | undefined;

  constructor(socket: Socket) {
    this.socket = socket;
  }

  /** From now on, the socket is destroyed if its client closes it. */
  watch(): void {
    this.socket.on("readable", this.#onReadable).on("end", this.#onEnd);
  }

  /** Returns the socket with all its bytes unread. */
  release(): Socket {
    this.socket.off("readable", this.#onReadable).off("end", this.#onEnd);
    if (this.#first !== undefined) this.socket.unshift(this.#first);
    return this.socket;
  }

  /**
   * A socket emits "end" only after its bytes are consumed, so consume up to the size of a
   * ClientHello. Any further bytes stay in the socket, which then stops reading.
   */
  readonly #onReadable = (): void => {
    while ((this.#first?.length ?? 0) < helloBytesMax) {
      const chunk = this.socket.read() as Buffer | null;
      if (chunk === null) return;
      this.#first = this.#first === undefined ? chunk : Buffer.concat([this.#first, chunk]);
    }
  };

  readonly #onEnd = (): void => void this.socket.destroy();
}
