// Decides the protocols of each client address (embed/etcd.go, configureClientListeners). URLs with the
// same address share a socket, even with and without TLS. --listen-client-http-urls separates HTTP from
// gRPC.
import type { Config, ListenUrl } from "../../config/index.ts";

interface ClientEndpoint {
  readonly url: ListenUrl;
  /** The URL that asks for TLS, when one does. */
  readonly secure: ListenUrl | undefined;
  readonly insecure: boolean;
  readonly traffic: "grpc+http" | "grpc" | "http";
}

type Urls = Pick<Config, "listenClientUrls" | "listenClientHttpUrls">;

/** Throws with etcd's text when one address is given for both gRPC and HTTP. */
export function clientEndpoints({
  listenClientUrls,
  listenClientHttpUrls,
}: Urls): ClientEndpoint[] {
  const endpoints = new Map<string, ClientEndpoint>();
  const add = (url: ListenUrl, traffic: ClientEndpoint["traffic"]): void => {
    const isSecure = url.scheme.endsWith("s");
    const before = endpoints.get(addressOf(url));
    if (before !== undefined && before.traffic !== traffic) {
      throw new Error(
        "cannot bind both --listen-client-urls and --listen-client-http-urls on the same url " +
          url.text,
      );
    }
    endpoints.set(addressOf(url), {
      url,
      secure: isSecure ? url : before?.secure,
      insecure: !isSecure || before?.insecure === true,
      traffic,
    });
  };
  const isSplit = listenClientHttpUrls.length > 0;
  for (const url of listenClientUrls) add(url, isSplit ? "grpc" : "grpc+http");
  for (const url of listenClientHttpUrls) add(url, "http");
  return [...endpoints.values()];
}

const addressOf = ({ host, port }: ListenUrl): string => `${host}:${port}`;
