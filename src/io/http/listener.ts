// A listening socket, which behaves as Go's does.
import cluster from "node:cluster";
import { lstatSync, readdirSync, rmdirSync, unlinkSync } from "node:fs";
import { type AddressInfo, createServer, type ListenOptions, type Server, Socket } from "node:net";
import { descriptorOf } from "../node-internals/index.ts";
import { type ListenAddress, listenError } from "./remote-address.ts";

export interface ListenerOptions {
  /** Takes a new connection, which is paused. */
  readonly onSocket: (socket: Socket) => void;
  readonly connectionsMax: number;
  /** dup(2), with a negative result for a failure. It lets the listener accept `acceptsPerRound` connections. */
  readonly duplicate?: ((descriptor: number) => number) | undefined;
}

/**
 * How many servers share the listening socket. A Node server accepts only one connection per event
 * loop iteration, so on a busy member, many clients that connect at once would wait in the kernel's
 * queue until their leases had expired.
 */
export const acceptsPerRound = 8;

/** The listen backlog. The kernel caps it at `net.core.somaxconn`, which is what Go uses. */
const backlogMax = 65_535;

// The TCP keep-alive interval. A watch may be idle for hours, and NATs drop idle connections after
// minutes, so etcd probes every 30 s (client/pkg/transport/keepalive_listener.go) and gives up after nine
// probes. Node before 26.4 would probe every second and give up after ten, so there we keep the kernel's
// default of two hours.
const probeMs = 30_000;
const probesMax = 9;
interface ProbedSocket {
  setKeepAlive(isOn: boolean, firstMs: number, betweenMs: number, count: number): void;
}
const countsProbes = Socket.prototype.setKeepAlive.length >= 4;

export class Listener {
  readonly #options: ListenerOptions;
  readonly #servers: Server[] = [];
  readonly #first: Server;

  constructor(options: ListenerOptions) {
    this.#options = options;
    this.#first = this.#addServer();
  }

  /**
   * Starts accepting, or rejects with Go's text. As in Go, a listener on all IPv4 addresses also
   * accepts IPv6 where available.
   */
  async listen(address: ListenAddress): Promise<AddressInfo | string> {
    if ("path" in address) prepareSocketPath(address.path);
    try {
      await this.#bind(address);
    } catch (error) {
      throw listenError(address, error as NodeJS.ErrnoException);
    }
    this.#share();
    return this.#first.address()!;
  }

  /** Stops accepting. Resolves when all connections have closed. */
  async close(): Promise<void> {
    await Promise.all(this.#servers.map((server) => new Promise((done) => server.close(done))));
  }

  async #bind(address: ListenAddress): Promise<void> {
    // Node would interpret a numeric path as a port.
    if ("path" in address && Number(address.path) >= 0 && address.path !== "") {
      return listen(this.#first, { path: `./${address.path}` });
    }
    const isEverywhere = "host" in address && address.host === "0.0.0.0";
    try {
      await listen(this.#first, isEverywhere ? { ...address, host: "::" } : address);
    } catch (error) {
      if (!isEverywhere || !hasNoIpv6(error)) throw error;
      await listen(this.#first, address);
    }
  }

  #share(): void {
    const { duplicate } = this.#options;
    const descriptor = descriptorOf(this.#first);
    // A node:cluster worker would interpret the number as a descriptor of its primary.
    if (duplicate === undefined || descriptor < 0 || cluster.isWorker) return;
    while (this.#servers.length < acceptsPerRound) {
      const fd = duplicate(descriptor);
      if (fd < 0) return;
      // Each server sets the socket's backlog again. With a descriptor, Node takes it only from this argument.
      this.#addServer().listen({ fd }, backlogMax);
    }
  }

  #addServer(): Server {
    const server = createServer(
      { pauseOnConnect: true, noDelay: true, keepAlive: true },
      (socket) => this.#onSocket(socket),
    );
    // A failed accept must not crash the process.
    server.on("error", () => {});
    this.#servers.push(server);
    return server;
  }

  #onSocket(socket: Socket): void {
    const { connectionsMax, onSocket } = this.#options;
    if (countsProbes) (socket as ProbedSocket).setKeepAlive(true, probeMs, probeMs, probesMax);
    // Each server reports its count in the next tick, before another connection is accepted.
    let open = 0;
    for (const server of this.#servers) server.getConnections((_error, count) => (open += count));
    process.nextTick(() => (open > connectionsMax ? socket.destroy() : onSocket(socket)));
  }
}

function listen(server: Server, address: ListenOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen({ ...address, backlog: backlogMax }, () => {
      server.off("error", reject);
      resolve();
    });
  });
}

/** Whether the error means that the machine has no IPv6, or has it switched off. */
const hasNoIpv6 = (error: unknown): boolean =>
  ["EAFNOSUPPORT", "EADDRNOTAVAIL", "EINVAL"].includes(
    String((error as NodeJS.ErrnoException).code),
  );

/**
 * The size of `sun_path`, less the zero byte that Go's clients need. Node 20 and 22 would cut a longer path,
 * and bind the socket in another place.
 */
export const socketPathBytesMax = process.platform === "linux" ? 107 : 103;

/** Removes what is at the path, as etcd's unix listener does, unless it holds data. */
function prepareSocketPath(path: string): void {
  if (Buffer.byteLength(path) > socketPathBytesMax) {
    const error = new Error(`a socket path must be at most ${socketPathBytesMax} bytes`);
    throw listenError({ path }, Object.assign(error, { code: "EINVAL" }));
  }
  const stat = lstatSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return;
  const isEmptyFile = stat.isFile() && stat.size === 0;
  if (stat.isSocket() || stat.isSymbolicLink() || isEmptyFile) unlinkSync(path);
  else if (stat.isDirectory() && readdirSync(path).length === 0) rmdirSync(path);
}
