// The state of a client's connections, and the listeners for its changes.
import { channels } from "./diagnostics.ts";
import {
  type Cancel,
  type ConnectionState,
  type EndpointStatus,
  notify,
  type Wire,
} from "./wire/index.ts";

/** The state of a client, and that of each of its endpoints. */
export interface ClientStatus {
  readonly state: ConnectionState;
  readonly endpoints: readonly EndpointStatus[];
}

/** The client has the first of these states that any endpoint has. */
const precedence = ["closed", "ready", "connecting", "unavailable", "idle"] as const;

export class StatusMonitor {
  readonly #wire: Wire;
  readonly #listeners = new Set<(status: ClientStatus) => void>();
  #reported: string;

  constructor(wire: Wire) {
    this.#wire = wire;
    this.#reported = summaryOf(this.status);
    wire.onChange(() => this.#check());
  }

  get status(): ClientStatus {
    const endpoints = this.#wire.statuses;
    const state = precedence.find((wanted) => endpoints.some((one) => one.state === wanted))!;
    return { state, endpoints };
  }

  subscribe(listener: (status: ClientStatus) => void): Cancel {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  #check(): void {
    const { status } = this;
    const summary = summaryOf(status);
    if (summary === this.#reported) return;
    this.#reported = summary;
    channels.state.publish(status);
    for (const listener of this.#listeners) notify(listener, status);
  }
}

const summaryOf = ({ endpoints }: ClientStatus): string =>
  endpoints.map(({ endpoint, state }) => `${endpoint} ${state}`).join();
