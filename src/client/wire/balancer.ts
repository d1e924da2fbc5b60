// Chooses the connection for each call: round-robin over the members that can serve it.
import type { Endpoint } from "../../io/grpc-client/index.ts";
import type { Health, HealthDeps } from "./health.ts";
import type { Cancel } from "./host.ts";
import { type EndpointStatus, moveCalls, Subchannel, type SubchannelDeps } from "./subchannel.ts";

/**
 * What a call requires of the member that it is sent to:
 *
 * - `connected`: only a connection, although healthy members are preferred.
 * - `unrefused`: like `ready`, but a silent member is better than none, because it may only be
 *   slow.
 * - `ready`: the member is not known to be failing.
 * - `proven`: the member has served a request with a quorum within the last second. Writes wait for
 *   this, because they cannot be moved once they are sent.
 */
export type Requirement = "connected" | "unrefused" | "ready" | "proven";

export interface BalancerDeps extends Pick<HealthDeps, "host" | "metadata"> {
  /** Called when the status of an endpoint may have changed. */
  readonly onChange?: () => void;
}

export class Balancer {
  readonly #deps: SubchannelDeps;
  readonly #onChange: (() => void) | undefined;
  #waiting = new Set<() => void>();
  #subchannels: Subchannel[];
  #next: number;
  /**
   * Keepalive streams have their own round-robin counter. Otherwise other calls could make all of
   * them skip the same member.
   */
  #nextUnrefused: number;
  #isChangeQueued = false;
  #isClosed = false;

  constructor({ host, metadata, onChange }: BalancerDeps, endpoints: readonly Endpoint[]) {
    const isNeeded = (): boolean => this.#waiting.size > 0;
    this.#deps = { host, metadata, isNeeded, onChange: () => this.#queueChange() };
    this.#onChange = onChange;
    this.#subchannels = endpoints.map((endpoint) => new Subchannel(endpoint, this.#deps));
    // Clients that start together should not all begin with the same member.
    this.#next = Math.floor(host.random() * endpoints.length);
    this.#nextUnrefused = this.#next;
  }

  get size(): number {
    return this.#subchannels.length;
  }

  get statuses(): EndpointStatus[] {
    return this.#subchannels.map(({ status }) => status);
  }

  /** Why no endpoint can be used, if one has failed. */
  get lastError(): string | undefined {
    return this.statuses.findLast(({ error }) => error !== undefined)?.error;
  }

  /** True if the TLS handshake has failed with every endpoint. */
  get isUntrusted(): boolean {
    return this.#subchannels.every(({ isUntrusted }) => isUntrusted);
  }

  /** True if the last dial of every endpoint has failed. */
  get isUnreachable(): boolean {
    return !this.#isClosed && this.#subchannels.every(({ dialError }) => dialError !== undefined);
  }

  /** True if no call is running or waiting. */
  get isIdle(): boolean {
    const isBusy = this.#subchannels.some(({ health }) => (health?.connection.openCalls ?? 0) > 0);
    return !isBusy && this.#waiting.size === 0;
  }

  /** Replaces the endpoints, keeping the connections to those that remain. */
  setEndpoints(endpoints: readonly Endpoint[]): void {
    const before = new Map(this.#subchannels.map((one) => [one.endpoint.text, one]));
    this.#subchannels = endpoints.map((endpoint) => {
      const subchannel = before.get(endpoint.text);
      before.delete(endpoint.text);
      return subchannel ?? new Subchannel(endpoint, this.#deps);
    });
    for (const subchannel of before.values()) subchannel.shutDown("retire");
    this.#queueChange();
  }

  /** Returns the connection for a call, or undefined. It dials or probes the members that it skips. */
  pick(requirement: Requirement, timeoutMs?: number): Health | undefined {
    let fallback: Health | undefined;
    for (let tries = this.size; tries > 0; tries--) {
      const position = requirement === "unrefused" ? this.#nextUnrefused++ : this.#next++;
      const subchannel = this.#subchannels[position % this.size]!;
      const { health } = subchannel;
      if (health?.state === "ready") {
        if (requirement !== "proven" || health.isProven) return health;
        // Probe one member at a time. If that probe stalls, its member stops being ready, and the next is
        // probed.
        if (!this.#subchannels.some(isBeingProven)) health.probe(timeoutMs);
        continue;
      }
      subchannel.connect();
      if (requirement !== "connected" || this.size > 1) health?.probe();
      if (requirement === "unrefused" && health?.state === "down" && !health.isSilent) continue;
      if (fallback === undefined || fallback.isSilent) fallback = health ?? fallback;
    }
    return requirement === "connected" || requirement === "unrefused" ? fallback : undefined;
  }

  /** Calls `retry` once, when `pick` may find a connection. */
  wait(retry: () => void): Cancel {
    this.#waiting.add(retry);
    for (const subchannel of this.#subchannels) subchannel.connect();
    return () => this.#waiting.delete(retry);
  }

  /** Replaces the outstanding probes, because they carry a token to which no member will respond. */
  probeAgain(): void {
    for (const { health } of this.#subchannels) health?.probeAgain();
  }

  close(): void {
    this.#isClosed = true;
    this.#waiting.clear();
    for (const subchannel of this.#subchannels) subchannel.shutDown("close");
  }

  /** Handles changes after the current code has returned, so that no call is re-entered. */
  #queueChange(): void {
    if (this.#isChangeQueued) return;
    this.#isChangeQueued = true;
    void Promise.resolve().then(() => {
      this.#isChangeQueued = false;
      if (this.#isClosed) return;
      this.#rescueCalls();
      const waiting = this.#waiting;
      this.#waiting = new Set();
      for (const retry of waiting) retry();
      this.#onChange?.();
    });
  }

  /** Moves calls away from members that are down, once another member has shown that it serves. */
  #rescueCalls(): void {
    const stuck = this.#subchannels.filter(
      ({ health }) => health?.state === "down" && health.movable.size > 0,
    );
    if (stuck.length === 0) return;
    if (this.#subchannels.some(({ health }) => health?.isProven)) {
      for (const { health } of stuck) moveCalls(health);
    }
    for (const subchannel of this.#subchannels) {
      subchannel.connect();
      if (subchannel.health?.isProven === false) subchannel.health.probe();
    }
  }
}

const isBeingProven = ({ health }: Subchannel): boolean =>
  health?.state === "ready" && health.isProbing;
