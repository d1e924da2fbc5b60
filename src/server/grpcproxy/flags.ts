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
  flags.string("discovery-srv", "domain whose SRV records name the endpoints"),
  flags.string("discovery-srv-name", "suffix of the SRV service name"),
  flags.string("metrics-addr", "another address for the HTTP part, as http://host:port"),
  flags.bool("insecure-discovery", "accept insecure SRV records"),
  flags.strings("endpoints", "members to call", { default: ["127.0.0.1:2379"] }),
  flags.duration("endpoints-auto-sync-interval", "ask the cluster for them; 0 is never", 0),
  flags.duration("dial-keepalive-time", "time between pings to a member; 0 is never", 0),
  flags.duration("dial-keepalive-timeout", "wait for the answer to such a ping", 20_000),
  flags.bool("permit-without-stream", "ping without calls under way"),
  flags.string("advertise-client-url", "address advertised to clients", {
    default: "127.0.0.1:23790",
  }),
  flags.string("resolver-prefix", "prefix to register this proxy under"),
  flags.int64("resolver-ttl", "seconds such a registration lives"),
  flags.string("namespace", "prefix to all keys"),
  flags.bool("enable-pprof", "serve /debug/pprof/"),
  flags.string("data-dir", "where certificates of --auto-tls are kept", {
    default: "default.proxy",
  }),
  flags.int64("max-send-bytes", "longest message handed on", { default: 1_572_864n }),
  flags.int64("max-recv-bytes", "longest answer taken", { default: 2_147_483_647n }),
  flags.duration("grpc-keepalive-min-time", "least time between a client's pings", 5000),
  flags.duration("grpc-keepalive-interval", "idle time before we ping; 0 is never", 7_200_000),
  flags.duration("grpc-keepalive-timeout", "wait for the answer to our ping", 20_000),
  flags.string("cert", "our certificate towards members; its common name must be empty"),
  flags.string("key", "its key"),
  flags.string("cacert", "CA of the members' certificates"),
  flags.bool("insecure-skip-tls-verify", "trust any member"),
  flags.string("cert-file", "our certificate towards clients"),
  flags.string("key-file", "its key"),
  flags.string("trusted-ca-file", "CA of clients' certificates"),
  flags.strings("listen-cipher-suites", "TLS 1.2 suites, by Go's names"),
  flags.bool("auto-tls", "TLS with a certificate of our own making"),
  flags.string("client-crl-file", "revoked client certificates"),
  flags.int64("self-signed-cert-validity", "years it is valid", { default: 1n }),
  flags.string("tls-min-version", "TLS1.2 or TLS1.3", { default: "TLS1.2" }),
  flags.string("tls-max-version", "TLS1.2, TLS1.3 or empty"),
  flags.bool(
    "experimental-serializable-ordering",
    "keep serializable reads from going back in revision",
  ),
  flags.string(
    "experimental-leasing-prefix",
    "prefix of the markers of keys that proxies own and read locally",
  ),
  flags.bool("experimental-enable-grpc-logging", "log every call"),
  flags.bool("debug", "log at level debug"),
  flags.int64("max-concurrent-streams", "open streams of one connection", {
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
