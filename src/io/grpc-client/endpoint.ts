// Parses an endpoint as etcd's client does (client/v3/internal/endpoint): a URL, or a bare host and port.
import { socketPathOf } from "../../base/index.ts";

export interface Endpoint {
  readonly text: string;
  /** A file for unix sockets. */
  readonly address: { readonly path: string } | { readonly host: string; readonly port: number };
  /**
   * https and unixs require TLS, and http forbids it. unix and a bare address use TLS if it is
   * configured.
   */
  readonly security: "required" | "none" | "optional";
  /** The `:authority` of calls. */
  readonly authority: string;
}

/** Throws on an invalid endpoint. */
export function parseEndpoint(text: string): Endpoint {
  const [, scheme, rest] = /^(unixs?):(?:\/\/)?([^?#]+)/i.exec(text) ?? [];
  if (rest !== undefined) {
    const security = scheme?.toLowerCase() === "unixs" ? "required" : "optional";
    const authority = rest.slice(rest.lastIndexOf("/") + 1);
    // With an empty path, Node would dial localhost by TCP.
    return { text, address: { path: socketPathOf(text) || rest }, security, authority };
  }
  const [, prefix, bracketed, plain, portText] =
    /^(https?:\/\/)?(?:\[([^\]]+)\]|([^:/[\]]+))(?::(\d+))?\/?$/i.exec(text) ?? [];
  const host = bracketed ?? plain;
  const isHttps = prefix?.toLowerCase() === "https://";
  const defaultPort = isHttps ? 443 : 80;
  const port = Number(portText ?? (prefix === undefined ? NaN : defaultPort));
  if (host === undefined || !(port <= 65_535)) {
    throw new TypeError(`invalid endpoint ${JSON.stringify(text)}`);
  }
  const name = bracketed === undefined ? host : `[${host}]`;
  return {
    text,
    address: { host, port },
    security: prefix === undefined ? "optional" : isHttps ? "required" : "none",
    authority: portText === undefined ? name : `${name}:${portText}`,
  };
}
