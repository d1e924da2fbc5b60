// Access control for plain HTTP: host names against DNS rebinding, and origins for browsers
// (accessController in embed/serve.go).
import type { Log } from "../../io/host/index.ts";
import {
  clientCommonName,
  type IncomingMessage,
  type ServerResponse,
} from "../../io/http/index.ts";
import { replyError } from "./reply.ts";

export interface AccessOptions {
  /** --cors: `*`, or the origins that may ask. */
  readonly corsOrigins: readonly string[];
  /** --host-whitelist: `*`, or the host names that are ours. */
  readonly hostWhitelist: readonly string[];
  readonly log: Log;
  /** Whether callers are known by their certificates now: --client-cert-auth while auth is on. */
  readonly knowsByCertificate?: () => boolean;
}

type Request = Pick<IncomingMessage, "url" | "headers" | "socket">;

/** Host names are compared on plain connections only: a certificate tells the same. */
export class AccessController {
  readonly #origins: ReadonlySet<string>;
  readonly #hosts: ReadonlySet<string>;
  readonly #log: Log;
  readonly #knowsByCertificate: () => boolean;

  constructor(options: AccessOptions) {
    const { corsOrigins, hostWhitelist, log, knowsByCertificate = () => false } = options;
    this.#origins = new Set(corsOrigins);
    this.#hosts = new Set(hostWhitelist);
    this.#log = log;
    this.#knowsByCertificate = knowsByCertificate;
  }

  /**
   * The fields the answer of an admitted request shall have, names and values in turn; undefined when
   * it goes no further and has been answered.
   */
  admit(request: IncomingMessage, response: ServerResponse): readonly string[] | undefined {
    const refusal = this.refusalOfHost(request);
    if (refusal !== undefined) {
      replyError(response, 421, refusal);
      return undefined;
    }
    if (this.refusesName(request)) {
      replyError(response, 400, namedText);
      return undefined;
    }
    const fields = this.#corsFields(request);
    if (request.method !== "OPTIONS") return fields;
    setFields(response, fields);
    response.statusCode = 200;
    response.end();
    return undefined;
  }

  /** Like `admit` for a POST, but a refused request is neither answered nor logged. */
  fieldsIfAdmitted(request: Request): readonly string[] | undefined {
    const isAdmitted = this.#knowsHost(request) && !this.refusesName(request);
    return isAdmitted ? this.#corsFields(request) : undefined;
  }

  /**
   * Whether a gateway caller's certificate has a common name. The gateway ignores that name, so the
   * caller is refused instead of being treated as anonymous.
   */
  refusesName(request: Request): boolean {
    if (request.url?.startsWith("/v3/") !== true || !this.#knowsByCertificate()) return false;
    return (clientCommonName(request) ?? "") !== "";
  }

  /**
   * Whether a page of elsewhere asks for a WebSocket, which no preflight keeps from it: it would read by it
   * what it may not read otherwise. etcd lets it.
   */
  refusesOrigin({ headers }: IncomingMessage): boolean {
    const { origin, host } = headers;
    if (origin === undefined || this.#allows("*") || this.#allows(origin)) return false;
    return origin.replace(/^[^/]*\/\//, "") !== host;
  }

  /** The reason to refuse this host name without TLS, or undefined. */
  refusalOfHost(request: IncomingMessage): string | undefined {
    if (this.#knowsHost(request)) return undefined;
    const host = hostName(request.headers.host ?? "");
    this.#log.warn("rejecting HTTP request to prevent DNS rebinding attacks", { host });
    return rebindingText(host);
  }

  #knowsHost({ socket, headers }: Request): boolean {
    if (this.#hosts.size === 0 || this.#hosts.has("*") || "encrypted" in socket) return true;
    return this.#hosts.has(hostName(headers.host ?? ""));
  }

  #corsFields(request: Request): readonly string[] {
    if (this.#allows("*")) return anyOrigin;
    const { origin } = request.headers;
    return origin !== undefined && this.#allows(origin) ? corsFields(origin) : [];
  }

  #allows(origin: string): boolean {
    return this.#origins.size === 0 || this.#origins.has("*") || this.#origins.has(origin);
  }
}

/** etcd's text, for `curl` users to find. */
export const namedText =
  "CommonName of client sending a request against gateway will be ignored and not used as expected";

/** Without port; what cannot be split is taken as it is. */
const hostName = (host: string): string => /^\[?([^\]]*?)\]?:\d+$/.exec(host)?.[1] ?? host;

/** etcd's text. Operators search for its CVE number. */
const rebindingText = (host: string): string => `
etcd received your request, but the Host header was unrecognized.

To fix this, choose one of the following options:
- Enable TLS, then any HTTPS request will be allowed.
- Add the hostname you want to use to the whitelist in settings.
  - e.g. etcd --host-whitelist ${JSON.stringify(host)}

This requirement has been added to help prevent "DNS Rebinding" attacks (CVE-2018-5702).
`;

const corsFields = (origin: string): readonly string[] => [
  "Access-Control-Allow-Methods",
  "POST, GET, OPTIONS, PUT, DELETE",
  "Access-Control-Allow-Origin",
  origin,
  "Access-Control-Allow-Headers",
  "accept, content-type, authorization",
];
const anyOrigin = corsFields("*");

/** Names and values in turn, on an answer that is still to be written. */
export function setFields(response: ServerResponse, fields: readonly string[]): void {
  for (let at = 0; at + 1 < fields.length; at += 2)
    response.setHeader(fields[at]!, fields[at + 1]!);
}
