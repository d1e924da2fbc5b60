// Connections to every endpoint, and which of them the next call takes: each in turn, but those that
// cannot be reached, or whose member could not serve lately, only when there is no other.
import { dialErrorText, type Endpoint } from "../../io/grpc-client/index.ts";
import type { Cancel, ClientHost, Connection } from "./host.ts";

/** Backoff between dials of one endpoint. It grows, with 20 % jitter. */
const redialMsMin = 100;
const redialMsMax = 5000;
const redialGrowth = 1.6;
const redialJitter = 0.2;
/** A connection lost so young counts as one that failed. */
const youngMs = 1000;
/** How long an endpoint stays the last choice after its member failed to serve. */
const restMs = 5000;

interface Subchannel {
  readonly endpoint: Endpoint;
  connection: Connection | undefined;
  isDialling: boolean;
  failures: number;
  notBeforeMs: number;
  cancelRedial: Cancel | undefined;
  restsUntilMs: number;
}

const subchannelOf = (endpoint: Endpoint): Subchannel => ({
  endpoint,
  connection: undefined,
  isDialling: false,
  failures: 0,
  notBeforeMs: 0,
  cancelRedial: undefined,
  restsUntilMs: 0,
});

export class Balancer {
  readonly #host: ClientHost;
  readonly #waiting = new Set<() => void>();
  #subchannels: Subchannel[];
  #next = 0;
  #isClosed = false;
  /** Why the last attempt to reach an endpoint failed; undefined while one can be reached. */
  lastError: string | undefined;

  constructor(host: ClientHost, endpoints: readonly Endpoint[]) {
    this.#host = host;
    this.#subchannels = endpoints.map(subchannelOf);
    // Clients that begin together shall not all begin with the same member.
    this.#next = Math.floor(host.chance() * endpoints.length);
  }

  get endpoints(): Endpoint[] {
    return this.#subchannels.map(({ endpoint }) => endpoint);
  }

  /** True if no call is running or waiting. */
  get isIdle(): boolean {
    const isBusy = this.#subchannels.some(({ connection }) => (connection?.openCalls ?? 0) > 0);
    return !isBusy && this.#waiting.size === 0;
  }

  /** Connections to endpoints that are named again stay. */
  setEndpoints(endpoints: readonly Endpoint[]): void {
    const before = new Map(
      this.#subchannels.map((subchannel) => [subchannel.endpoint.text, subchannel]),
    );
    this.#subchannels = endpoints.map((endpoint) => {
      const subchannel = before.get(endpoint.text);
      before.delete(endpoint.text);
      return subchannel ?? subchannelOf(endpoint);
    });
    for (const subchannel of before.values()) drop(subchannel, "retire");
    if (this.#waiting.size > 0) for (const subchannel of this.#subchannels) this.#reach(subchannel);
  }

  /** The connection for the next call, or undefined while there is none. */
  pick(): Connection | undefined {
    let resting: Connection | undefined;
    for (let tries = this.#subchannels.length; tries > 0; tries--) {
      const subchannel = this.#subchannels[this.#next++ % this.#subchannels.length]!;
      const { connection } = subchannel;
      if (connection === undefined) this.#reach(subchannel);
      else if (subchannel.restsUntilMs === 0 || subchannel.restsUntilMs <= this.#host.nowMs()) {
        return connection;
      } else resting ??= connection;
    }
    return resting;
  }

  /** Calls `ready` once, when `pick` may find something again. */
  wait(ready: () => void): Cancel {
    this.#waiting.add(ready);
    for (const subchannel of this.#subchannels) this.#reach(subchannel);
    return () => this.#waiting.delete(ready);
  }

  /** Marks an endpoint whose member answers but cannot serve at the moment. */
  rest({ endpoint }: Connection): void {
    const subchannel = this.#subchannels.find((one) => one.endpoint.text === endpoint.text);
    if (subchannel !== undefined) subchannel.restsUntilMs = this.#host.nowMs() + restMs;
  }

  close(): void {
    this.#isClosed = true;
    for (const subchannel of this.#subchannels) drop(subchannel, "close");
    this.#waiting.clear();
  }

  #reach(subchannel: Subchannel): void {
    if (
      subchannel.connection !== undefined ||
      subchannel.isDialling ||
      subchannel.cancelRedial !== undefined
    ) {
      return;
    }
    const waitMs = subchannel.notBeforeMs - this.#host.nowMs();
    if (waitMs <= 0) return this.#dial(subchannel);
    if (this.#waiting.size === 0) return;
    subchannel.cancelRedial = this.#host.after(waitMs, () => {
      subchannel.cancelRedial = undefined;
      if (this.#waiting.size > 0) this.#dial(subchannel);
    });
  }

  #dial(subchannel: Subchannel): void {
    subchannel.isDialling = true;
    this.#host.dial(subchannel.endpoint).then(
      (connection) => this.#connected(subchannel, connection),
      (error: unknown) => {
        subchannel.isDialling = false;
        this.lastError = dialErrorText(error);
        this.#failed(subchannel);
      },
    );
  }

  #connected(subchannel: Subchannel, connection: Connection): void {
    subchannel.isDialling = false;
    if (this.#isClosed || !this.#subchannels.includes(subchannel)) return connection.close();
    const sinceMs = this.#host.nowMs();
    // A server may greet and say goodbye in one breath.
    if (!connection.isUsable) return this.#failed(subchannel);
    subchannel.connection = connection;
    this.lastError = undefined;
    connection.onLeave = () => {
      if (subchannel.connection !== connection) return;
      subchannel.connection = undefined;
      if (this.#host.nowMs() - sinceMs < youngMs) return this.#failed(subchannel);
      subchannel.failures = 0;
      subchannel.notBeforeMs = 0;
    };
    const ready = [...this.#waiting];
    this.#waiting.clear();
    for (const one of ready) one();
  }

  #failed(subchannel: Subchannel): void {
    const longest = Math.min(redialMsMin * redialGrowth ** subchannel.failures++, redialMsMax);
    const jitter = 1 + redialJitter * (2 * this.#host.chance() - 1);
    subchannel.notBeforeMs = this.#host.nowMs() + longest * jitter;
    if (this.#waiting.size > 0 && this.#subchannels.includes(subchannel)) this.#reach(subchannel);
  }
}

function drop(subchannel: Subchannel, how: "retire" | "close"): void {
  const { connection } = subchannel;
  subchannel.connection = undefined;
  subchannel.cancelRedial?.();
  subchannel.cancelRedial = undefined;
  connection?.[how]();
}
