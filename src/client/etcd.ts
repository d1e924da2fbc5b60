// The client of one cluster: its keys and values, and what belongs to the cluster as a whole.
import { Auth } from "./admin/auth.ts";
import { Cluster } from "./admin/cluster.ts";
import { Leases } from "./admin/leases.ts";
import { Maintenance } from "./admin/maintenance.ts";
import { Times } from "./admin/times.ts";
import { Scope } from "./keys.ts";
import { Namespace } from "./namespace.ts";
import { type CallOptions, Session } from "./session.ts";
import { connectionTls, type TlsOptions } from "./tls.ts";
import { type AttemptFailure, type ClientHost, methods, Wire } from "./wire/index.ts";

export interface ConnectOptions {
  /** `http://host:2379`, `https://…`, `unix:///file` or `host:2379`: one, or several of one cluster. */
  readonly endpoints: string | readonly string[];
  readonly username?: string | undefined;
  readonly password?: string | undefined;
  /** A token that was got elsewhere, instead of a name and password. */
  readonly token?: string | undefined;
  /** For `https://` endpoints, and for those without a scheme. */
  readonly tls?: TlsOptions | undefined;
  /** Timeout of calls that set none. Default: 10 s. Infinity disables it. */
  readonly timeoutMs?: number | undefined;
  /** Time limit for connecting. Default: 5 s. */
  readonly dialTimeoutMs?: number | undefined;
  /** Largest request. Default: 2 MiB, slightly above the servers' default. */
  readonly sendBytesMax?: number | undefined;
  /** Silence before the client pings a member, and the wait for its answer. Default: 10 s each. */
  readonly keepalive?: { readonly timeMs: number; readonly timeoutMs: number } | undefined;
  /** Called for every failed attempt, including those that are retried. */
  readonly onAttemptFailed?: ((failure: AttemptFailure) => void) | undefined;
  /** Time, randomness and connections, for simulations. */
  readonly host?: ClientHost | undefined;
}

const timeoutMsDefault = 10_000;
const dialTimeoutMsDefault = 5000;
const keepaliveDefault = { timeMs: 10_000, timeoutMs: 10_000 };

export class Etcd extends Namespace implements AsyncDisposable {
  readonly auth: Auth;
  readonly cluster: Cluster;
  readonly maintenance: Maintenance;
  readonly leases: Leases;
  readonly times: Times;

  constructor(session: Session) {
    const scope = new Scope(new Uint8Array(0));
    super(session, scope);
    this.auth = new Auth(session, scope);
    this.cluster = new Cluster(session);
    this.maintenance = new Maintenance(session);
    this.leases = new Leases(session, scope);
    this.times = new Times(session);
  }

  get endpoints(): readonly string[] {
    return this.session.wire.endpoints;
  }

  /** Forgets history before this revision: reads and watches cannot go back behind it any more. */
  async compact(
    revision: number,
    { physical = false, ...limits }: { readonly physical?: boolean } & CallOptions = {},
  ): Promise<void> {
    await this.session.call(methods.compact, { revision, physical }, limits);
  }

  /** Ends every call, watch and connection. Leases that were not revoked expire by their TTL. */
  close(): void {
    this.session.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.close();
    return Promise.resolve();
  }
}

/** Returns at once; the first call makes the first connection. */
export function connect(options: ConnectOptions | string | readonly string[]): Etcd {
  const isPlain = typeof options === "string" || Array.isArray(options);
  const given = (isPlain ? { endpoints: options } : options) as Partial<ConnectOptions> | undefined;
  if (given?.endpoints === undefined) {
    throw new TypeError('connect needs endpoints, as in connect({ endpoints: "127.0.0.1:2379" })');
  }
  const { endpoints, tls, timeoutMs = timeoutMsDefault, ...rest } = given;
  const wire = new Wire({
    ...rest,
    dialTimeoutMs: rest.dialTimeoutMs ?? dialTimeoutMsDefault,
    keepalive: rest.keepalive ?? keepaliveDefault,
    endpoints: listOf(endpoints),
    // https without more is checked against Node's own roots.
    tls: tls === undefined ? undefined : connectionTls(tls),
  });
  return new Etcd(new Session(wire, timeoutMs));
}

/** Tolerates blanks and extra commas. */
const listOf = (endpoints: string | readonly string[]): string[] =>
  (typeof endpoints === "string" ? endpoints.split(",") : endpoints)
    .map((endpoint) => endpoint.trim())
    .filter((endpoint) => endpoint !== "");
