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
  /** --cors: `*`, or the origins that may read responses. */
  readonly corsOrigins: readonly string[];
  /** A page of any other origin may not even send a request, and an empty list allows none. */
  readonly refusesOrigins?: boolean | undefined;
  /** The host names of the member's advertised URLs. */
  readonly ownHosts?: readonly string[];
  /** --host-whitelist: `*`, or the host names that are ours. */
  readonly hostWhitelist: readonly string[];
  readonly log: Log;
  /** Whether callers are known by their certificates now: --client-cert-auth while auth is on. */
  readonly knowsByCertificate?: () => boolean;
}

type Request = Pick<IncomingMessage, "url" | "headers" | "socket">;

interface Refusal {
  readonly status: number;
  /** The reason phrase of the status line. */
  readonly reason: string;
  readonly text: string;
  /** The unknown host name, if that is the cause. */
  readonly host?: string;
}

/**
 * Checks host names and origins. Host names are checked only without TLS, where no certificate proves
 * them.
 */
export class AccessController {
  readonly #origins: ReadonlySet<string>;
  readonly #refusesOrigins: boolean;
  readonly #ownHosts: ReadonlySet<string>;
  readonly #hosts: ReadonlySet<string>;
  readonly #log: Log;
  readonly #knowsByCertificate: () => boolean;

  constructor(options: AccessOptions) {
    const { corsOrigins, hostWhitelist, log, knowsByCertificate = () => false } = options;
    this.#refusesOrigins = options.refusesOrigins === true;
    this.#origins = new Set(this.#refusesOrigins ? corsOrigins.map(asBrowsersSend) : corsOrigins);
    this.#ownHosts = new Set(["localhost", ...(options.ownHosts ?? [])]);
    this.#hosts = new Set(hostWhitelist);
    this.#log = log;
    this.#knowsByCertificate = knowsByCertificate;
  }

  /**
   * Checks a request, and returns the headers for its response as alternating names and values.
   * Returns undefined if it has already responded, because the request was rejected or is a
   * preflight.
   */
  admit(request: IncomingMessage, response: ServerResponse): readonly string[] | undefined {
    const refusal = this.#logged(this.#check(request));
    if (refusal !== undefined) {
      replyError(response, refusal.status, refusal.text);
      return undefined;
    }
    const fields = this.#corsFields(request);
    if (request.method !== "OPTIONS") return fields;
    setFields(response, fields);
    response.statusCode = 200;
    response.end();
    return undefined;
  }

  /** Like `admit` for a POST, but a rejected request gets no response and is not logged. */
  fieldsIfAdmitted(request: Request): readonly string[] | undefined {
    return this.#check(request) === undefined ? this.#corsFields(request) : undefined;
  }

  /**
   * Checks a request for a WebSocket. Browsers send no preflight for one, so its origin is checked here.
   * etcd lets any origin through.
   */
  refusalOfUpgrade(request: Request): Refusal | undefined {
    const refusal = this.#logged(this.#check(request));
    if (refusal !== undefined || this.#allowsOrigin(request)) return refusal;
    return { status: 403, reason: "Forbidden", text: "request origin not allowed" };
  }

  /** Holds every check that applies to all requests, whichever way they come. */
  #check(request: Request): Refusal | undefined {
    if (!this.#knowsHost(request)) {
      const host = hostName(request.headers.host ?? "");
      return { status: 421, reason: "Misdirected Request", text: rebindingText(host), host };
    }
    // A browser sends a simple POST without a preflight, so withholding the CORS headers is not enough.
    if (this.#refusesOrigins && this.#isFromOtherPage(request)) {
      return { status: 403, reason: "Forbidden", text: pageText };
    }
    // The gateway ignores a certificate's common name. Such a caller must not be taken for anonymous.
    const isChecked = request.url?.startsWith("/v3/") === true && this.#knowsByCertificate();
    if (isChecked && (clientCommonName(request) ?? "") !== "") {
      return { status: 400, reason: "Bad Request", text: namedText };
    }
    return undefined;
  }

  #logged(refusal: Refusal | undefined): Refusal | undefined {
    const host = refusal?.host;
    if (host !== undefined) {
      this.#log.warn("rejecting HTTP request to prevent DNS rebinding attacks", { host });
    }
    return refusal;
  }

  #allowsOrigin({ headers }: Request): boolean {
    const { origin, host } = headers;
    if (origin === undefined || this.#allows("*") || this.#allows(origin)) return true;
    return authorityOf(origin) === host;
  }

  /**
   * Some WebSocket libraries name the member itself as their origin. So does a page whose DNS name was
   * rebound to the member, but that name is not one of the member's own.
   */
  #isFromOtherPage({ socket, headers: { origin, host } }: Request): boolean {
    if (origin === undefined || this.#allows(origin)) return false;
    if (authorityOf(origin) !== host) return true;
    const name = hostName(host);
    return !("encrypted" in socket || isAddress(name) || this.#ownHosts.has(name));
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
    if (this.#origins.size === 0) return !this.#refusesOrigins;
    return this.#origins.has("*") || this.#origins.has(origin);
  }
}

/** etcd's text, for `curl` users to find. */
const namedText =
  "CommonName of client sending a request against gateway will be ignored and not used as expected";

const pageText = "request origin not allowed; to allow it, list it with its port in --cors";

/** Whether a host that a browser has sent is an IP address. It takes a name of only digits for one too. */
const isAddress = (host: string): boolean => /^[\d.]+$|:/.test(host);

/** --cors demands a port, but a browser leaves out the default one, and writes in lower case. */
const asBrowsersSend = (origin: string): string =>
  origin.toLowerCase().replace(/^(https:.*):443$|^(http:.*):80$/, "$1$2");

const authorityOf = (origin: string): string => origin.replace(/^[^/]*\/\//, "");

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

/** Sets headers from a flat list of names and values, before the response is written. */
export function setFields(response: ServerResponse, fields: readonly string[]): void {
  for (let at = 0; at + 1 < fields.length; at += 2)
    response.setHeader(fields[at]!, fields[at + 1]!);
}
