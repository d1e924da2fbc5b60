// One endpoint: its connection, and the dials that replace a lost or silent one.
import { dialErrorText, type Endpoint, isTlsError } from "../../io/grpc-client/index.ts";
import { Health, type HealthDeps } from "./health.ts";
import type { Cancel, Connection } from "./host.ts";

/** Backoff between dials of one endpoint. It grows, with 20 % jitter. */
const redialMsMin = 100;
const redialMsMax = 5000;
const redialGrowth = 1.6;
const redialJitter = 0.2;
/** A connection that is lost within this time counts as a failed dial. */
const shortLivedMs = 1000;

/**
 * The state of a connection:
 *
 * - `idle`: there is no connection, and no call has needed one.
 * - `connecting`: a connection is being opened.
 * - `ready`: calls can be made.
 * - `unavailable`: no connection can be opened, or the member does not respond or has no leader.
 * - `closed`: the client was closed.
 */
export type ConnectionState = "idle" | "connecting" | "ready" | "unavailable" | "closed";

/** What the client last learned about one endpoint. */
export interface EndpointStatus {
  readonly endpoint: string;
  readonly state: ConnectionState;
  /** The reason, while the state is `unavailable`. */
  readonly error: string | undefined;
}

export interface SubchannelDeps extends Omit<HealthDeps, "onSilent"> {
  /** Returns true while calls wait for a connection. */
  readonly isNeeded: () => boolean;
}

export class Subchannel {
  readonly endpoint: Endpoint;
  /** The connection and what is known about it. Undefined while there is none. */
  health: Health | undefined;
  /** Why the last dial failed. Undefined once one has succeeded. */
  dialError: string | undefined;
  /** The last dial failed in the TLS handshake. */
  isUntrusted = false;
  readonly #deps: SubchannelDeps;
  #dial: AbortController | undefined;
  #failures = 0;
  #notBeforeMs = 0;
  #cancelRedial: Cancel | undefined;
  #isClosed = false;

  constructor(endpoint: Endpoint, deps: SubchannelDeps) {
    this.endpoint = endpoint;
    this.#deps = deps;
  }

  get status(): EndpointStatus {
    const error = this.health === undefined ? this.dialError : this.health.error;
    const endpoint = this.endpoint.text;
    if (this.#isClosed) return { endpoint, state: "closed", error: undefined };
    if (error !== undefined) return { endpoint, state: "unavailable", error };
    if (this.health !== undefined) return { endpoint, state: "ready", error };
    return { endpoint, state: this.#dial === undefined ? "idle" : "connecting", error };
  }

  /** Dials if there is no connection, or only a silent one, and the backoff allows it. */
  connect(): void {
    if (this.health?.isSilent === false || this.#isClosed) return;
    if (this.#dial !== undefined || this.#cancelRedial !== undefined) return;
    const { host, isNeeded } = this.#deps;
    const waitMs = this.#notBeforeMs - host.nowMs();
    if (waitMs <= 0) return this.#startDial();
    if (!isNeeded()) return;
    this.#cancelRedial = host.after(Math.ceil(waitMs), () => {
      this.#cancelRedial = undefined;
      if (isNeeded()) this.connect();
    });
  }

  /** With "retire", running calls may finish. With "close", they fail. */
  shutDown(how: "retire" | "close"): void {
    const { health } = this;
    this.#isClosed = true;
    this.health = undefined;
    this.#cancelRedial?.();
    this.#dial?.abort();
    health?.close();
    if (how === "retire") moveCalls(health);
    health?.connection[how]();
  }

  #startDial(): void {
    const dial = new AbortController();
    this.#dial = dial;
    this.#deps.host.dial(this.endpoint, dial.signal).then(
      (connection) => this.#connected(connection),
      (error: unknown) => {
        this.#dial = undefined;
        if (this.#isClosed) return;
        this.dialError = dialErrorText(error);
        this.isUntrusted = isTlsError(error);
        this.#backOff();
        this.#deps.onChange();
      },
    );
    this.#deps.onChange();
  }

  #connected(connection: Connection): void {
    this.#dial = undefined;
    const replaced = this.health;
    // The silent connection may have responded during the dial.
    if (this.#isClosed || replaced?.isSilent === false) return connection.close();
    // A server may send GOAWAY right after its SETTINGS.
    if (!connection.isUsable) return this.#backOff();
    const sinceMs = this.#deps.host.nowMs();
    const health = new Health(
      connection,
      { ...this.#deps, onSilent: () => this.connect() },
      replaced,
    );
    this.health = health;
    this.dialError = undefined;
    this.isUntrusted = false;
    connection.onLeave = () => this.#lost(health, sinceMs);
    replaced?.close();
    moveCalls(replaced);
    // Writes on the old connection may still get a response.
    replaced?.connection.retire();
    this.#deps.onChange();
  }

  #lost(health: Health, sinceMs: number): void {
    if (this.health !== health) return;
    this.health = undefined;
    health.close();
    if (this.#deps.host.nowMs() - sinceMs < shortLivedMs) this.#backOff();
    else [this.#failures, this.#notBeforeMs] = [0, 0];
    this.#deps.onChange();
  }

  #backOff(): void {
    const { host, isNeeded } = this.#deps;
    const waitMs = Math.min(redialMsMin * redialGrowth ** this.#failures++, redialMsMax);
    this.#notBeforeMs = host.nowMs() + waitMs * (1 + redialJitter * (2 * host.random() - 1));
    if (isNeeded()) this.connect();
  }
}

/** Sends the connection's reads and streams to another one. */
export function moveCalls(health: Health | undefined): void {
  for (const call of Array.from(health?.movable ?? [])) call.move();
}
