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

interface Place {
  readonly endpoint: Endpoint;
  connection: Connection | undefined;
  isDialling: boolean;
  failures: number;
  notBeforeMs: number;
  cancelRedial: Cancel | undefined;
  restsUntilMs: number;
}

const placeOf = (endpoint: Endpoint): Place => ({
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
  #places: Place[];
  #next = 0;
  #isClosed = false;
  /** Why the last attempt to reach an endpoint failed; undefined while one can be reached. */
  lastError: string | undefined;

  constructor(host: ClientHost, endpoints: readonly Endpoint[]) {
    this.#host = host;
    this.#places = endpoints.map(placeOf);
    // Clients that begin together shall not all begin with the same member.
    this.#next = Math.floor(host.chance() * endpoints.length);
  }

  get endpoints(): Endpoint[] {
    return this.#places.map(({ endpoint }) => endpoint);
  }

  /** True if no call is running or waiting. */
  get isIdle(): boolean {
    const isBusy = this.#places.some(({ connection }) => (connection?.openCalls ?? 0) > 0);
    return !isBusy && this.#waiting.size === 0;
  }

  /** Connections to endpoints that are named again stay. */
  setEndpoints(endpoints: readonly Endpoint[]): void {
    const before = new Map(this.#places.map((place) => [place.endpoint.text, place]));
    this.#places = endpoints.map((endpoint) => {
      const place = before.get(endpoint.text);
      before.delete(endpoint.text);
      return place ?? placeOf(endpoint);
    });
    for (const place of before.values()) drop(place, "retire");
    if (this.#waiting.size > 0) for (const place of this.#places) this.#reach(place);
  }

  /** The connection for the next call, or undefined while there is none. */
  pick(): Connection | undefined {
    let resting: Connection | undefined;
    for (let tries = this.#places.length; tries > 0; tries--) {
      const place = this.#places[this.#next++ % this.#places.length]!;
      const { connection } = place;
      if (connection === undefined) this.#reach(place);
      else if (place.restsUntilMs === 0 || place.restsUntilMs <= this.#host.nowMs()) {
        return connection;
      } else resting ??= connection;
    }
    return resting;
  }

  /** Calls `ready` once, when `pick` may find something again. */
  wait(ready: () => void): Cancel {
    this.#waiting.add(ready);
    for (const place of this.#places) this.#reach(place);
    return () => this.#waiting.delete(ready);
  }

  /** Marks an endpoint whose member answers but cannot serve at the moment. */
  rest({ endpoint }: Connection): void {
    const place = this.#places.find((one) => one.endpoint.text === endpoint.text);
    if (place !== undefined) place.restsUntilMs = this.#host.nowMs() + restMs;
  }

  close(): void {
    this.#isClosed = true;
    for (const place of this.#places) drop(place, "close");
    this.#waiting.clear();
  }

  #reach(place: Place): void {
    if (place.connection !== undefined || place.isDialling || place.cancelRedial !== undefined) {
      return;
    }
    const waitMs = place.notBeforeMs - this.#host.nowMs();
    if (waitMs <= 0) return this.#dial(place);
    if (this.#waiting.size === 0) return;
    place.cancelRedial = this.#host.after(waitMs, () => {
      place.cancelRedial = undefined;
      if (this.#waiting.size > 0) this.#dial(place);
    });
  }

  #dial(place: Place): void {
    place.isDialling = true;
    this.#host.dial(place.endpoint).then(
      (connection) => this.#connected(place, connection),
      (error: unknown) => {
        place.isDialling = false;
        this.lastError = dialErrorText(error);
        this.#failed(place);
      },
    );
  }

  #connected(place: Place, connection: Connection): void {
    place.isDialling = false;
    if (this.#isClosed || !this.#places.includes(place)) return connection.close();
    const sinceMs = this.#host.nowMs();
    // A server may greet and say goodbye in one breath.
    if (!connection.isUsable) return this.#failed(place);
    place.connection = connection;
    this.lastError = undefined;
    connection.onLeave = () => {
      if (place.connection !== connection) return;
      place.connection = undefined;
      if (this.#host.nowMs() - sinceMs < youngMs) return this.#failed(place);
      place.failures = 0;
      place.notBeforeMs = 0;
    };
    const ready = [...this.#waiting];
    this.#waiting.clear();
    for (const one of ready) one();
  }

  #failed(place: Place): void {
    const longest = Math.min(redialMsMin * redialGrowth ** place.failures++, redialMsMax);
    const jitter = 1 + redialJitter * (2 * this.#host.chance() - 1);
    place.notBeforeMs = this.#host.nowMs() + longest * jitter;
    if (this.#waiting.size > 0 && this.#places.includes(place)) this.#reach(place);
  }
}

function drop(place: Place, how: "retire" | "close"): void {
  const { connection } = place;
  place.connection = undefined;
  place.cancelRedial?.();
  place.cancelRedial = undefined;
  connection?.[how]();
}
