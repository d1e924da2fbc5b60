// The flags that name a cluster and say how to connect to it.
import { type FlagSpec, flags } from "../../io/command-line/index.ts";

const { bool, duration, string } = flags;

/** Every command takes these flags. Only `etcdctl options` lists them. */
export const connectionFlags: readonly FlagSpec[] = [
  flags.strings("endpoints", "gRPC endpoints", { default: ["127.0.0.1:2379"] }),
  bool("debug", "enable client-side debug logging"),
  string("write-out", "set the output format (fields, json, protobuf, simple, table)", {
    shorthand: "w",
    default: "simple",
    completions: ["fields", "json", "protobuf", "simple", "table"],
  }),
  bool("hex", "print byte strings as hex encoded strings"),
  duration("dial-timeout", "dial timeout for client connections", 2000),
  duration("command-timeout", "timeout for short running command (excluding dial timeout)", 5000),
  duration("keepalive-time", "keepalive time for client connections", 2000),
  duration("keepalive-timeout", "keepalive timeout for client connections", 6000),
  flags.int(
    "max-request-bytes",
    "client-side request send limit in bytes " +
      "(if 0, it defaults to 2.0 MiB (2 * 1024 * 1024).)",
  ),
  flags.int(
    "max-recv-bytes",
    'client-side response receive limit in bytes (if 0, it defaults to "math.MaxInt32")',
  ),
  bool("insecure-transport", "disable transport security for client connections", {
    default: true,
  }),
  bool("insecure-discovery", "accept insecure SRV records describing cluster endpoints", {
    default: true,
  }),
  bool(
    "insecure-skip-tls-verify",
    "skip server certificate verification " +
      "(CAUTION: this option should be enabled only for testing purposes)",
  ),
  string("cert", "identify secure client using this TLS certificate file"),
  string("key", "identify secure client using this TLS key file"),
  string("cacert", "verify certificates of TLS-enabled secure servers using this CA bundle"),
  string(
    "auth-jwt-token",
    "JWT token used for authentication " +
      "(if this option is used, --user and --password should not be set)",
  ),
  // etcdctl's help is the same as Go's, which lacks these two.
  string(
    "token-file",
    "sign in with the token in this file, which is read again before it expires",
    { hidden: true },
  ),
  string("token-command", "sign in with the token that this shell command prints", {
    hidden: true,
  }),
  string("user", "username[:password] for authentication (prompt if password is not supplied)"),
  string(
    "password",
    "password for authentication " +
      "(if this option is used, --user option shouldn't include password)",
  ),
  string("discovery-srv", "domain name to query for SRV records describing cluster endpoints", {
    shorthand: "d",
  }),
  string("discovery-srv-name", "service name to query when using DNS discovery"),
];
