// The gate of a console on loopback. The page holds its user's token, if it needs one.
import { randomUUID, timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { isLoopbackHost } from "../../base/index.ts";
import type { Etcd } from "../../client/index.ts";
import type { Clock } from "../../io/host/index.ts";
import { type ClusterAccess, connectWith } from "../../connection/index.ts";
import { Downloads } from "./downloads.ts";
import { callBytesMax, type Gate } from "./gate.ts";

export function loopbackGate(access: ClusterAccess, clock: Clock): Gate {
  const basePath = basePathFor(access);
  const clients = new Clients(access);
  const downloads = new Downloads(clock);
  return {
    basePath,
    refusalOf: (request) => refusalOf(request, basePath),
    bytesMaxOf: () => callBytesMax,
    async admitCall({ request, body }) {
      const { user = "" } = await body();
      const { authorization = "" } = request.headers;
      // A proxy passes on the browser's credentials, which are not an etcd token.
      const token = /^Basic /i.test(authorization) ? "" : authorization;
      return { etcd: clients.of(token), user, downloads };
    },
    admitFile: async () => downloads,
    close: () => clients.close(),
  };
}

const clientsMax = 32;

/** The console's connections to the cluster: one client for each token that pages use. */
class Clients {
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

/** A console that has credentials, or access to a socket file, is served below a secret path. */
function basePathFor({ login, tls, endpoints }: ClusterAccess): string {
  const hasRights =
    Boolean(login.username || login.token || tls?.cert) ||
    endpoints.some((url) => url.startsWith("unix"));
  return hasRights ? `/${randomUUID()}/` : "/";
}

/** Why the request is refused, if it is. */
function refusalOf(
  { headers, method, url = "" }: IncomingMessage,
  basePath: string,
): string | undefined {
  const { host = "", origin } = headers;
  // This guards against DNS rebinding, after which a page still sends its own host name. Any port
  // is accepted, because it may be a tunnel's.
  if (!isLoopbackHost(host.replace(/:\d+$/, "")))
    return "The console only accepts requests to localhost or a loopback address.";
  if ((method === "POST" || origin !== undefined) && origin !== `http://${host}`)
    return "The console only accepts requests from its own page.";
  const isBelowBase = timingSafeEqual(Buffer.alloc(basePath.length, url), Buffer.from(basePath));
  return isBelowBase ? undefined : "Open the full URL that quorate console printed.";
}
