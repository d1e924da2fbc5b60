// `connect` and the client that it returns, which adds the cluster-wide APIs to the root namespace.
import { errorText, isPlainText, parseEndpoints } from "../base/index.ts";
import { Auth } from "./admin/auth.ts";
import { Authors } from "./admin/authors.ts";
import { Cluster } from "./admin/cluster.ts";
import { Leases } from "./admin/leases.ts";
import { Maintenance } from "./admin/maintenance.ts";
import { Times } from "./admin/times.ts";
import { Traffic } from "./admin/traffic.ts";
import { channels } from "./diagnostics.ts";
import { warnOnce } from "./foreign-options.ts";
import { Scope } from "./keys.ts";
import { Namespace } from "./namespace.ts";
import {
  type CallOptions,
  callRules,
  checkArgument,
  checkNoOptions,
  checkOptions,
  is,
  rule,
} from "./options.ts";
import { Session } from "./session.ts";
import { type ClientStatus, StatusMonitor } from "./status.ts";
import { connectionTls, type TlsOptions } from "./tls.ts";
import {
  type AttemptFailure,
  type ClientHost,
  type ConnectionState,
  type Login,
  methods,
  onAbort,
  unref,
  Wire,
} from "./wire/index.ts";

/** The options of `connect`. */
export interface ConnectOptions {
  /**
   * One or more endpoints of the same cluster: `http://host:2379`, `https://…`, `unix:///file` or
   * `host:2379`.
   */
  readonly endpoints: string | readonly string[];
  /** The user to log in as. The client logs in again when its token expires. */
  readonly username?: string | undefined;
  /**
   * The password of `username`. If only one of the two is given, the client warns and does not log
   * in.
   */
  readonly password?: string | undefined;
  /**
   * A token to use instead of a name and password, or a function that returns one. The function is
   * called again whenever the cluster rejects the token, and before an identity provider's token
   * expires. The function's tokens are sent only over TLS or to this machine.
   * @example token: () => readFile("/var/run/secrets/quorate/token", "utf8")
   */
  readonly token?: string | (() => string | Promise<string>) | undefined;
  /**
   * Supplies the credentials. It is called before the first request, and again whenever the cluster
   * rejects the token, so that secrets can be rotated.
   * @example credentials: async () => ({ username: "app", password: await readFile(path, "utf8") })
   */
  readonly credentials?: (() => Login | Promise<Login>) | undefined;
  /** The TLS settings for `https://` endpoints, and for endpoints without a scheme. */
  readonly tls?: TlsOptions | undefined;
  /** The timeout of calls that do not set their own. Default: 10 s. Infinity disables it. */
  readonly timeoutMs?: number | undefined;
  /** Time limit for connecting. Default: 5 s. */
  readonly dialTimeoutMs?: number | undefined;
  /** The size limit of a request. Default: 2 MiB, slightly above the server's default limit. */
  readonly sendBytesMax?: number | undefined;
  /**
   * After `timeMs` without traffic, the client pings the member, and waits `timeoutMs` for a
   * response. Default: 10 s each.
   */
  readonly keepalive?: { readonly timeMs: number; readonly timeoutMs: number } | undefined;
  /** Calls `cluster.sync()` at this interval, to follow added and removed members. Default: never. */
  readonly autoSyncIntervalMs?: number | undefined;
  /** Called for every failed attempt, including those that are retried. */
  readonly onAttemptFailed?: ((failure: AttemptFailure) => void) | undefined;
  /** Time, randomness and connections, for simulations. */
  readonly host?: ClientHost | undefined;
}

const connectRules = {
  endpoints: rule("a string or an array of strings", (value) =>
    [value].flat().every(is.string.accepts),
  ),
  username: is.string,
  password: is.string,
  token: rule("a string or a function", (value) => ["string", "function"].includes(typeof value)),
  credentials: is.function,
  tls: is.object,
  timeoutMs: is.number,
  dialTimeoutMs: is.positive,
  sendBytesMax: is.positive,
  keepalive: is.object,
  autoSyncIntervalMs: is.positive,
  onAttemptFailed: is.function,
  host: is.object,
};

const timeoutMsDefault = 10_000;
const dialTimeoutMsDefault = 5000;
const keepaliveDefault = { timeMs: 10_000, timeoutMs: 10_000 };

/** A client for one cluster. Create it with `connect`. */
export class Etcd extends Namespace implements AsyncDisposable {
  /** Users, roles and permissions. */
  readonly auth: Auth;
  /** The members of the cluster. */
  readonly cluster: Cluster;
  /** Status, alarms, snapshots and defragmentation. */
  readonly maintenance: Maintenance;
  /** Operations on any lease, by its ID. */
  readonly leases: Leases;
  /** The times at which revisions were committed. */
  readonly times: Times;
  /** The users who made changes. */
  readonly authors: Authors;
  /** Reports on the clients that are using a member. */
  readonly traffic: Traffic;
  readonly #monitor: StatusMonitor;

  constructor(session: Session) {
    const scope = new Scope(new Uint8Array(0));
    super(session, scope);
    this.auth = new Auth(session, scope);
    this.cluster = new Cluster(session);
    this.maintenance = new Maintenance(session);
    this.leases = new Leases(session, scope);
    this.times = new Times(session);
    this.authors = new Authors(session);
    this.traffic = new Traffic(session);
    this.#monitor = new StatusMonitor(session.wire);
  }

  /** The endpoints in use. `cluster.sync()` replaces them. */
  get endpoints(): readonly string[] {
    return this.session.wire.endpoints;
  }

  /**
   * The client's connection state. It is `ready` if any endpoint is ready. It is updated as
   * requests, watches and leases use the connections.
   */
  get state(): ConnectionState {
    return this.status.state;
  }

  /**
   * The connection state of the client and of each endpoint, with the reason if an endpoint is
   * unavailable.
   */
  get status(): ClientStatus {
    return this.#monitor.status;
  }

  /**
   * Calls `listener` whenever the state of an endpoint changes. Returns a function that unsubscribes.
   * @example etcd.onStateChange(({ state }) => console.log(`etcd is ${state}`));
   */
  onStateChange(listener: (status: ClientStatus) => void): () => void {
    checkArgument("the listener", listener, is.function);
    return this.#monitor.subscribe(listener);
  }

  /**
   * Discards the history before a revision. With `physical`, it resolves only once the old versions
   * have been removed from the database.
   * @throws {EtcdError} If the revision is already compacted, or does not exist yet.
   */
  async compact(
    revision: number,
    options: { readonly physical?: boolean } & CallOptions = {},
  ): Promise<void> {
    checkArgument("the revision", revision, is.integer);
    checkOptions("compact", options, { physical: is.boolean, ...callRules });
    const request = { revision, physical: options.physical ?? false };
    await this.session.send(methods.compact, request, options);
  }

  /**
   * Cancels all calls and watches, and closes the connections, so that the process can exit. Leases
   * are not revoked, and expire after their TTL.
   */
  close(): void {
    this.session.wire.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.close();
    return Promise.resolve();
  }
}

/**
 * Creates a client. It returns immediately, and connects when the first request is made.
 * @throws {TypeError} If no endpoint is valid, an option is wrong or misspelt, or `tls` is combined
 * with an `http://` endpoint.
 * @throws {Error} If there is no endpoint, or a TLS file cannot be read.
 * @example
 * const etcd = connect({ endpoints: ["10.0.0.1:2379", "10.0.0.2:2379", "10.0.0.3:2379"] });
 * await etcd.put("config/a", "1");
 * etcd.close();
 */
export function connect(options: ConnectOptions | string | readonly string[]): Etcd {
  checkNoOptions("connect", arguments[1], "pass them in the same object as the endpoints");
  const isPlain = typeof options === "string" || Array.isArray(options);
  const given = (isPlain ? { endpoints: options } : options) as Partial<ConnectOptions> | undefined;
  if (given?.endpoints === undefined) {
    throw new TypeError('connect needs endpoints, as in connect({ endpoints: "127.0.0.1:2379" })');
  }
  checkOptions("connect", given, connectRules);
  checkOptions("keepalive", given.keepalive ?? {}, { timeMs: is.number, timeoutMs: is.number });
  const { endpoints, tls, timeoutMs = timeoutMsDefault, autoSyncIntervalMs, ...rest } = given;
  const list = listOf(endpoints);
  if (tls !== undefined) checkEncrypted(list);
  const wire = new Wire({
    ...rest,
    failover: true,
    dialTimeoutMs: rest.dialTimeoutMs ?? dialTimeoutMsDefault,
    keepalive: { ...keepaliveDefault, ...rest.keepalive },
    endpoints: list,
    // Without this option, https trusts Node's own roots.
    tls: tls === undefined ? undefined : connectionTls(tls),
    requiresTls: tls !== undefined,
    onAttemptFailed: (failure) => {
      channels.attemptFailed.publish(failure);
      rest.onAttemptFailed?.(failure);
    },
  });
  warnOfHalfLogin(given);
  const etcd = new Etcd(new Session(wire, timeoutMs));
  if (autoSyncIntervalMs !== undefined) syncLater(etcd.cluster, wire, autoSyncIntervalMs);
  return etcd;
}

function checkEncrypted(endpoints: readonly string[]): void {
  const plain = endpoints.find(isPlainText);
  if (plain === undefined) return;
  throw new TypeError(
    `connect was given the option tls, but ${plain} is not encrypted: use https://, or remove tls`,
  );
}

/**
 * Warns about a user name without a password, or the reverse. As in etcd's client, this is not an
 * error, because the cluster may have authentication off.
 */
function warnOfHalfLogin({ username = "", password = "" }: Partial<ConnectOptions>): void {
  if ((username === "") === (password === "")) return;
  const [given, missing] = username === "" ? ["password", "username"] : ["username", "password"];
  process.emitWarning(
    `connect was given a ${given} but no ${missing}, so the client will not log in`,
    {
      code: "QUORATE_INCOMPLETE_LOGIN",
    },
  );
}

function syncLater(cluster: Cluster, wire: Wire, intervalMs: number): void {
  if (wire.closed.aborted) return;
  const again = (): void => syncLater(cluster, wire, intervalMs);
  const sync = (): void => {
    unsubscribe();
    // After a failure the endpoints stay as they are. `onAttemptFailed` has already reported it.
    cluster.sync().then(again, again);
  };
  const unsubscribe = onAbort(wire.closed, wire.host.after(intervalMs, sync, unref));
}

/**
 * Tolerates blanks and extra commas. An invalid endpoint causes a warning if another one is valid.
 */
function listOf(endpoints: string | readonly string[]): string[] {
  const items = (typeof endpoints === "string" ? endpoints.split(",") : endpoints)
    .map((endpoint) => endpoint.trim())
    .filter((endpoint) => endpoint !== "");
  const warn = (problem: string): void => warnOnce(`connect ignores the ${problem}`);
  if (items.length === 0) return [];
  try {
    return parseEndpoints(items, warn).map(({ text }) => text);
  } catch (error) {
    throw new TypeError(errorText(error), { cause: error });
  }
}
