// A proxy between two members that cuts, delays and blackholes their connections.
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { setTimeout as pause } from "node:timers/promises";

/** A network fault. */
export interface Disturbance {
  /** Affects only connections opened by the member with this hex id. Default: all. */
  readonly from?: string;
  /** The direction that is blackholed. Connections stay open. */
  readonly holds?: "all" | "requests" | "answers";
  /** Connections are reset, the open ones and each new one. */
  readonly rejects?: boolean;
  /** The added delay. */
  readonly lateMs?: number;
}

export class CuttingProxy {
  readonly url: string;
  /** Connections broken so far. */
  cuts = 0;
  /** How many bytes a new connection may carry from the server before it is cut. */
  budget: () => number = () => Infinity;
  readonly #server: Server;
  readonly #open = new Set<Link>();
  readonly #disturbances = new Set<Disturbance>();

  private constructor(server: Server, url: string) {
    this.#server = server;
    this.url = url;
  }

  /** `target` is asked for at each connection. */
  static start(target: () => string): Promise<CuttingProxy> {
    return new Promise((resolve) => {
      const server = createServer((near) => proxy.#accept(near, new URL(target())));
      let proxy: CuttingProxy;
      server.listen(0, "127.0.0.1", () => {
        const { port } = server.address() as AddressInfo;
        proxy = new CuttingProxy(server, `http://127.0.0.1:${port}`);
        resolve(proxy);
      });
    });
  }

  /** Starts a fault. The returned function ends it, and releases the held bytes. */
  disturb(disturbance: Disturbance): () => void {
    this.#disturbances.add(disturbance);
    this.#settle();
    return () => {
      this.#disturbances.delete(disturbance);
      this.#settle();
    };
  }

  /** Closes all open connections. */
  cutAll(): void {
    for (const { near, far } of this.#open) {
      this.cuts++;
      near.resetAndDestroy();
      far.resetAndDestroy();
    }
  }

  close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const { near, far } of this.#open) {
      near.destroy();
      far.destroy();
    }
    return closed;
  }

  #settle(): void {
    for (const link of this.#open) link.settle(this.#disturbances);
  }

  #accept(near: Socket, target: URL): void {
    const link = new Link(near, connect(Number(target.port), target.hostname), () => {
      this.#open.delete(link);
    });
    this.#open.add(link);
    link.settle(this.#disturbances);
    let left = this.budget();
    near.on("data", (chunk: Buffer) => {
      // The first lines name the caller. Before them, no fault can be matched.
      if (link.learn(chunk)) link.settle(this.#disturbances);
      if (near.isPaused()) near.unshift(chunk);
      else link.pass("far", () => link.far.write(chunk));
    });
    link.far.on("data", (chunk: Buffer) => {
      if (chunk.length <= left) {
        left -= chunk.length;
        link.pass("near", () => near.write(chunk));
        return;
      }
      // Cut the connection at an arbitrary byte, with a FIN or a reset.
      this.cuts++;
      near.write(chunk.subarray(0, left), () => {
        if (left % 2 === 0) near.resetAndDestroy();
        else near.destroy();
      });
    });
  }
}

/** One proxied connection, with its two sockets. */
class Link {
  readonly near: Socket;
  readonly far: Socket;
  #from: string | undefined;
  #lateMs = 0;
  /** Keeps delayed chunks in order. */
  readonly #last: Record<"near" | "far", Promise<unknown> | undefined> = {
    near: undefined,
    far: undefined,
  };

  constructor(near: Socket, far: Socket, closed: () => void) {
    this.near = near;
    this.far = far;
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      from.on("error", () => to.destroy());
      from.on("close", () => {
        closed();
        to.destroy();
      });
    }
  }

  /** Returns true if this chunk reveals the caller. */
  learn(chunk: Buffer): boolean {
    if (this.#from !== undefined) return false;
    this.#from = /^x-server-from: *([0-9a-f]+)/im.exec(chunk.toString("latin1"))?.[1] ?? "";
    return true;
  }

  settle(all: Iterable<Disturbance>): void {
    const mine = [...all].filter(({ from }) => from === undefined || from === this.#from);
    if (mine.some(({ rejects }) => rejects)) {
      this.near.resetAndDestroy();
      this.far.destroy();
    }
    this.#lateMs = Math.max(0, ...mine.map(({ lateMs = 0 }) => lateMs));
    const isHeld = (what: "requests" | "answers"): boolean =>
      mine.some(({ holds }) => holds === "all" || holds === what);
    for (const [socket, what] of [
      [this.near, "requests"],
      [this.far, "answers"],
    ] as const) {
      if (isHeld(what)) socket.pause();
      else socket.resume();
    }
  }

  pass(to: "near" | "far", write: () => void): void {
    const last = this.#last[to];
    if (last === undefined && this.#lateMs === 0) return write();
    const dueMs = performance.now() + this.#lateMs;
    const next = (last ?? Promise.resolve())
      .then(() => pause(Math.max(0, dueMs - performance.now())))
      .then(() => {
        if (!this[to].destroyed) write();
        if (this.#last[to] === next) this.#last[to] = undefined;
      });
    this.#last[to] = next;
  }
}
