import { connect, createServer, type Server, type Socket } from "node:net";
import { joinHostPort } from "../../base/index.ts";
import { lookup } from "../../io/dns/index.ts";
import { type Cancel, type Clock, every, type Log } from "../../io/host/index.ts";

export interface Endpoint {
  readonly host: string;
  readonly port: number;
  /** As in an SRV record: lower priorities are used first. Default: 0. */
  readonly priority?: number;
  /** As in an SRV record: the share of connections within a priority. Default: 0. */
  readonly weight?: number;
}

export interface TcpProxyOptions {
  readonly endpoints: readonly Endpoint[];
  /** Time until an endpoint that could not be reached is tried again. */
  readonly retryMs: number;
  readonly clock: Clock;
  readonly log: Log;
}

interface Remote extends Endpoint {
  readonly address: string;
  readonly priority: number;
  /** The relative share of connections. Weight 0 gets a hundredth of the share of weight 1. */
  readonly share: number;
  /** The endpoint with the lowest value gets the next connection. */
  due: number;
  isActive: boolean;
}

/** Forwards each connection to the next reachable endpoint, round-robin. */
export class TcpProxy {
  readonly #server: Server;
  readonly #remotes: Remote[];
  readonly #options: TcpProxyOptions;
  readonly #open = new Set<Socket>();
  #lastDue = 0;
  #endMonitor: Cancel = () => {};

  constructor(options: TcpProxyOptions) {
    this.#options = options;
    this.#remotes = options.endpoints.map(({ host, port, priority = 0, weight = 0 }) => ({
      host,
      port,
      priority,
      share: 100 * weight || 1,
      due: 0,
      address: joinHostPort(host, port),
      isActive: true,
    }));
    // A client that has finished sending may still expect responses.
    this.#server = createServer({ allowHalfOpen: true }, (client) => this.#serve(client));
  }

  /** @throws Node's error if the address cannot be bound */
  async listen(host: string, port: number): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once("error", reject);
      this.#server.listen(port, host, resolve);
    });
    const { log, retryMs, clock } = this.#options;
    log.info("ready to proxy client requests", {
      endpoints: this.#remotes.map(({ address }) => address),
    });
    this.#endMonitor = every(clock, retryMs, () => this.#retry());
  }

  /** The port listened on. */
  get port(): number {
    const address = this.#server.address();
    return typeof address === "object" && address !== null ? address.port : 0;
  }

  /** Ends every connection. */
  close(): void {
    this.#endMonitor();
    this.#server.close();
    for (const socket of this.#open) socket.destroy();
  }

  #serve(client: Socket): void {
    this.#keep(client);
    this.#reach(client, this.#remotes.length);
  }

  #reach(client: Socket, triesLeft: number): void {
    const remote = triesLeft === 0 ? undefined : this.#next();
    if (remote === undefined || client.destroyed) {
      client.destroy();
      return;
    }
    const { host, port } = remote;
    const socket = connect({ host, port, lookup, allowHalfOpen: true });
    const failed = (error: Error): void => {
      this.#deactivate(remote, error);
      this.#reach(client, triesLeft - 1);
    };
    socket.once("error", failed);
    socket.once("connect", () => {
      socket.off("error", failed);
      if (client.destroyed) return void socket.destroy();
      this.#keep(socket);
      this.#join(client, socket);
    });
  }

  #join(client: Socket, remote: Socket): void {
    client.once("close", () => remote.destroy());
    remote.once("close", () => client.destroy());
    client.pipe(remote);
    remote.pipe(client);
  }

  #keep(socket: Socket): void {
    this.#open.add(socket);
    // As in Go. Otherwise a request in two small parts would wait for the first one's acknowledgement.
    socket.setNoDelay(true);
    // The reason does not matter to the other side: its connection ends too.
    socket.on("error", () => socket.destroy());
    socket.once("close", () => this.#open.delete(socket));
  }

  /** Weighted round-robin among the active endpoints of the lowest priority (RFC 2782). */
  #next(): Remote | undefined {
    const active = this.#remotes.filter(({ isActive }) => isActive);
    const lowest = Math.min(...active.map(({ priority }) => priority));
    let next: Remote | undefined;
    for (const remote of active.filter(({ priority }) => priority === lowest)) {
      // An endpoint that was not in use does not make up for the turns it missed.
      remote.due = Math.max(remote.due, this.#lastDue);
      if (next === undefined || remote.due < next.due) next = remote;
    }
    if (next === undefined) return undefined;
    this.#lastDue = next.due;
    next.due += 1 / next.share;
    return next;
  }

  #deactivate(remote: Remote, error: Error): void {
    if (!remote.isActive) return;
    remote.isActive = false;
    const { log, retryMs } = this.#options;
    const interval = `${retryMs / 1000}s`;
    log.warn("deactivated endpoint", { address: remote.address, interval, error });
  }

  #retry(): void {
    const { log, retryMs } = this.#options;
    for (const remote of this.#remotes.filter(({ isActive }) => !isActive)) {
      const { host, port, address } = remote;
      const socket = connect({ host, port, lookup });
      socket.once("connect", () => {
        remote.isActive = true;
        socket.destroy();
        log.info("activated", { address });
      });
      socket.once("error", (error) => {
        socket.destroy();
        const interval = `${retryMs / 1000}s`;
        const message = "failed to activate endpoint (stay inactive for another interval)";
        log.warn(message, { address, interval, error });
      });
    }
  }
}
