// The flags of `etcd grpc-proxy start`: cobra's rules and etcd's names (etcdmain/grpc_proxy.go).
import { flags, type FlagSet, type FlagSpec } from "../../io/command-line/index.ts";
import type { ConnectionOptions } from "../../io/grpc-client/index.ts";
import { checkTlsVersions, noTls, type TlsInfo, type TlsVersion } from "../../io/http/index.ts";
import { type Discovery, discoveryOf } from "../tcpproxy/index.ts";
import type { GrpcProxyOptions } from "./grpc-proxy.ts";
import type { Registration } from "./registry.ts";

export interface ProxyFlags {
  readonly listenAddress: string;
  readonly endpoints: readonly string[];
  readonly discovery: Discovery;
  readonly namespace: string;
  /** Empty for no leasing. */
  readonly leasingPrefix: string;
  readonly isOrdered: boolean;
  readonly registration: Registration | undefined;
  readonly enablePprof: boolean;
  readonly logsCalls: boolean;
  readonly autoSyncMs: number;
  readonly advertiseClientUrl: string;
  readonly metricsAddress: string;
  readonly dataDirectory: string;
  readonly sendBytesMax: number;
  readonly receiveBytesMax: number;
  readonly maxConcurrentStreams: number;
  readonly dialKeepalive: ConnectionOptions["keepalive"];
  readonly keepalive: GrpcProxyOptions["keepalive"];
  /** TLS for calls to members, if any. */
  readonly upstreamTls: TlsInfo | undefined;
  /** TLS for the proxy's clients. Without files it is self-signed. */
  readonly listenTls: TlsInfo | undefined;
  readonly selfSignedCertValidityYears: number;
}

/** grpc-go uses this default when the timeout is zero. */
const pingTimeoutMsDefault = 20_000;

export const proxyFlagSpecs: readonly FlagSpec[] = [
  flags.string("listen-addr", "listen address", { default: "127.0.0.1:23790" }),
  flags.string("discovery-srv", "domain to query for SRV records that list the endpoints"),
  flags.string("discovery-srv-name", "suffix of the SRV service name"),
  flags.string(
    "metrics-addr",
    "additional address for HTTP requests such as /metrics, as http://host:port",
  ),
  flags.bool("insecure-discovery", "accept insecure SRV records"),
  flags.strings("endpoints", "endpoints of the members to forward requests to", {
    default: ["127.0.0.1:2379"],
  }),
  flags.duration(
    "endpoints-auto-sync-interval",
    "how often to update the endpoints from the member list (0 to disable)",
    0,
  ),
  flags.duration(
    "dial-keepalive-time",
    "interval between keepalive pings to a member (0 to disable)",
    0,
  ),
  flags.duration(
    "dial-keepalive-timeout",
    "how long to wait for a member to respond to a keepalive ping",
    20_000,
  ),
  flags.bool("permit-without-stream", "send keepalive pings even when no requests are in progress"),
  flags.string("advertise-client-url", "address advertised to clients", {
    default: "127.0.0.1:23790",
  }),
  flags.string("resolver-prefix", "prefix to register this proxy under"),
  flags.int64("resolver-ttl", "TTL of the proxy's registration, in seconds"),
  flags.string("namespace", "prefix to all keys"),
  flags.bool("enable-pprof", "serve /debug/pprof/"),
  flags.string("data-dir", "directory for the certificates that --auto-tls generates", {
    default: "default.proxy",
  }),
  flags.int64("max-send-bytes", "maximum size of a request sent to a member, in bytes", {
    default: 1_572_864n,
  }),
  flags.int64("max-recv-bytes", "maximum size of a response from a member, in bytes", {
    default: 2_147_483_647n,
  }),
  flags.duration(
    "grpc-keepalive-min-time",
    "minimum interval allowed between a client's pings",
    5000,
  ),
  flags.duration(
    "grpc-keepalive-interval",
    "idle time before the proxy pings a client (0 to disable)",
    7_200_000,
  ),
  flags.duration(
    "grpc-keepalive-timeout",
    "how long to wait for a client to respond to a ping",
    20_000,
  ),
  flags.string(
    "cert",
    "client certificate for connecting to members; its common name must be empty",
  ),
  flags.string("key", "private key for --cert"),
  flags.string("cacert", "CA file for verifying the members' certificates"),
  flags.bool("insecure-skip-tls-verify", "do not verify the members' certificates"),
  flags.string("cert-file", "server certificate presented to clients"),
  flags.string("key-file", "private key for --cert-file"),
  flags.string("trusted-ca-file", "CA file for verifying client certificates"),
  flags.strings("listen-cipher-suites", "allowed TLS 1.2 cipher suites, using Go's names"),
  flags.bool("auto-tls", "serve TLS with a generated self-signed certificate"),
  flags.string("client-crl-file", "revocation list for client certificates"),
  flags.int64("self-signed-cert-validity", "validity of the self-signed certificate, in years", {
    default: 1n,
  }),
  flags.string("tls-min-version", "minimum TLS version: TLS1.2 or TLS1.3", { default: "TLS1.2" }),
  flags.string("tls-max-version", "maximum TLS version: TLS1.2, TLS1.3 or empty"),
  flags.bool(
    "experimental-serializable-ordering",
    "prevent serializable reads from returning an older revision than before",
  ),
  flags.string(
    "experimental-leasing-prefix",
    "prefix for the ownership markers of keys that proxies lease and read locally",
  ),
  flags.bool("experimental-enable-grpc-logging", "log every call"),
  flags.bool("debug", "enable debug logging"),
  flags.int64("max-concurrent-streams", "maximum number of concurrent streams per connection", {
    default: 4_294_967_295n,
  }),
];

/** Throws an error with the text to print if the flags contradict each other. */
export function readProxyFlags(given: FlagSet): ProxyFlags {
  checkTls(given);
  const limit = (name: string): number => Math.max(0, given.integer(name)) || Infinity;
  const dialMs = given.durationMs("dial-keepalive-time");
  return {
    listenAddress: given.string("listen-addr"),
    endpoints: given.strings("endpoints"),
    discovery: discoveryOf(given, "cacert"),
    namespace: given.string("namespace"),
    leasingPrefix: given.string("experimental-leasing-prefix"),
    isOrdered: given.bool("experimental-serializable-ordering"),
    registration: registrationOf(given),
    enablePprof: given.bool("enable-pprof"),
    logsCalls: given.bool("experimental-enable-grpc-logging"),
    autoSyncMs: given.durationMs("endpoints-auto-sync-interval"),
    advertiseClientUrl: given.string("advertise-client-url"),
    metricsAddress: given.string("metrics-addr"),
    dataDirectory: given.string("data-dir"),
    sendBytesMax: limit("max-send-bytes"),
    receiveBytesMax: limit("max-recv-bytes"),
    maxConcurrentStreams: limit("max-concurrent-streams"),
    dialKeepalive:
      dialMs > 0
        ? {
            timeMs: dialMs,
            timeoutMs: given.durationMs("dial-keepalive-timeout") || pingTimeoutMsDefault,
            ...(given.bool("permit-without-stream") && { withoutCalls: true }),
          }
        : undefined,
    keepalive: {
      minTimeMs: given.durationMs("grpc-keepalive-min-time"),
      timeMs: given.durationMs("grpc-keepalive-interval") || Infinity,
      timeoutMs: given.durationMs("grpc-keepalive-timeout") || pingTimeoutMsDefault,
    },
    upstreamTls: upstreamTlsOf(given),
    listenTls: listenTlsOf(given),
    selfSignedCertValidityYears: given.integer("self-signed-cert-validity"),
  };
}

function registrationOf(given: FlagSet): Registration | undefined {
  const ttlSeconds = given.integer("resolver-ttl");
  const [prefix, address] = [given.string("resolver-prefix"), given.string("advertise-client-url")];
  if (prefix === "" && ttlSeconds > 0) throw new Error('invalid resolver-prefix ""');
  if (prefix === "") return undefined;
  if (ttlSeconds < 1) throw new Error(`invalid resolver-ttl ${ttlSeconds}`);
  if (address === "") throw new Error('invalid advertise-client-url ""');
  return { prefix, address, ttlSeconds };
}

function upstreamTlsOf(given: FlagSet): TlsInfo | undefined {
  const [certFile, keyFile, trustedCaFile] = [
    given.string("cert"),
    given.string("key"),
    given.string("cacert"),
  ];
  const insecureSkipVerify = given.bool("insecure-skip-tls-verify");
  if (certFile + keyFile + trustedCaFile === "" && !insecureSkipVerify) return undefined;
  return { ...noTls, certFile, keyFile, trustedCaFile, insecureSkipVerify };
}

function listenTlsOf(given: FlagSet): TlsInfo | undefined {
  const certFile = given.string("cert-file");
  const keyFile = given.string("key-file");
  const trustedCaFile = given.string("trusted-ca-file");
  if (certFile + keyFile + trustedCaFile === "" && !given.bool("auto-tls")) return undefined;
  const crlFile = given.string("client-crl-file");
  return { ...noTls, ...versionsOf(given), certFile, keyFile, trustedCaFile, crlFile };
}

const versionsOf = (given: FlagSet) => ({
  minVersion: given.string("tls-min-version") as TlsVersion,
  maxVersion: given.string("tls-max-version") as TlsVersion,
  cipherSuites: given.strings("listen-cipher-suites"),
});

function checkTls(given: FlagSet): void {
  if (given.bool("auto-tls") && given.integer("self-signed-cert-validity") === 0) {
    throw new Error("selfSignedCertValidity is invalid,it should be greater than 0");
  }
  for (const name of ["tls-min-version", "tls-max-version"]) {
    if (["", "TLS1.2", "TLS1.3"].includes(given.string(name))) continue;
    const quoted = JSON.stringify(given.string(name));
    throw new Error(
      `${name} is invalid: unexpected TLS version ${quoted} (must be one of: TLS1.2, TLS1.3)`,
    );
  }
  checkTlsVersions({ ...noTls, ...versionsOf(given) });
}
