// Limits the age of pooled connections, so that none outlives the address of its host name.
//
// A busy connection is never idle for long enough to be closed, so it would keep reaching a machine
// that has lost the name. It is therefore kept for one period at a time, after which the name is
// resolved again. It is not closed unconditionally, because it could not be replaced while DNS is
// down or a certificate has expired, and etcd's connections survive both.
import { isIP, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { lookupAll } from "../dns/index.ts";
import { after } from "../timer/index.ts";

/** How long a pooled connection is used before its host name is resolved again. */
export const addressAgeMsMax = 5000;

export class PooledAddresses {
  readonly #socketsByHost = new Map<string, Set<Socket>>();
  readonly #outdated = new WeakSet<Duplex>();
  readonly #onOutdated: () => void;

  /** `onOutdated` is called when `isOutdated` has become true for some connections. */
  constructor(onOutdated: () => void) {
    this.#onOutdated = onOutdated;
  }

  add(host: string, socket: Socket): void {
    if (isIP(host) !== 0 || socket.remoteAddress === undefined) return;
    const known = this.#socketsByHost.get(host);
    const sockets = known ?? new Set<Socket>();
    this.#socketsByHost.set(host, sockets.add(socket));
    socket.once("close", () => sockets.delete(socket));
    if (known === undefined) this.#schedule(host, sockets);
  }

  isOutdated(socket: Duplex): boolean {
    return this.#outdated.has(socket);
  }

  #schedule(host: string, sockets: Set<Socket>): void {
    after(addressAgeMsMax, () => void this.#check(host, sockets), { ref: false });
  }

  async #check(host: string, sockets: Set<Socket>): Promise<void> {
    if (sockets.size === 0) return void this.#socketsByHost.delete(host);
    const found = await lookupAll(host).catch(() => undefined);
    this.#schedule(host, sockets);
    if (found === undefined) return;
    const outdated = [...sockets].filter(
      ({ remoteAddress }) => !found.some(({ address }) => address === remoteAddress),
    );
    for (const socket of outdated) this.#outdated.add(socket);
    if (outdated.length > 0) this.#onOutdated();
  }
}
