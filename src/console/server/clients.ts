// The console's connections to the cluster: one client for each token that pages use.
import type { Etcd } from "../../client/index.ts";
import { type ClusterAccess, connectWith } from "../../operations/connection/index.ts";

const clientsMax = 32;

export class Clients {
  readonly #access: ClusterAccess;
  /** The one used least recently comes first. */
  readonly #byToken = new Map<string, Etcd>();

  /** Throws when an endpoint or a TLS file is unusable. */
  constructor(access: ClusterAccess) {
    this.#access = access;
    this.of("");
  }

  /** Without a token, the client has the credentials that the console was started with. */
  of(token: string): Etcd {
    const login = token === "" ? this.#access.login : { username: "", password: "", token };
    const client = this.#byToken.get(token) ?? connectWith({ ...this.#access, login });
    this.#byToken.delete(token);
    this.#byToken.set(token, client);
    for (const [oldest, unused] of this.#byToken) {
      if (this.#byToken.size <= clientsMax) break;
      unused.close();
      this.#byToken.delete(oldest);
    }
    return client;
  }

  close(): void {
    for (const client of this.#byToken.values()) client.close();
  }
}
