// The flags of TLS and auth.
import { field, part } from "./declare.ts";

export const securityFlags = {
  /**
   * The certificate for `https` client URLs. A renewed file needs no restart. See
   * [Security](../security.md#enable-tls-and-client-certificates-mtls).
   */
  certFile: part("cert-file", "string", "", "Server certificate for the client port."),
  /** The private key of `--cert-file`. */
  keyFile: part("key-file", "string", "", "Key of --cert-file."),
  /**
   * Requires a certificate from each client, signed by `--trusted-ca-file`. With auth on, its
   * common name is the user.
   */
  clientCertAuth: field("client-cert-auth", "bool", "false", "Ask clients for a certificate."),
  /**
   * The certificate that the member shows when it acts as a client of a client port. Empty means
   * `--cert-file`.
   */
  clientCertFile: part(
    "client-cert-file",
    "string",
    "",
    "Client certificate for calls to the client port.",
  ),
  /** The private key of `--client-cert-file`. */
  clientKeyFile: part("client-key-file", "string", "", "Key of --client-cert-file."),
  /** A certificate revocation list. Clients with a certificate on it are refused. */
  clientCrlFile: part("client-crl-file", "string", "", "Revoked client certificates."),
  /** Accepts only clients whose certificate is valid for one of these host names. */
  clientCertAllowedHostname: part(
    "client-cert-allowed-hostname",
    "strings",
    "",
    "Names allowed in client certificates.",
  ),
  /** The certificate authorities (CAs) that verify clients' certificates. */
  trustedCaFile: part("trusted-ca-file", "string", "", "CA of client certificates."),
  /**
   * Makes a self-signed certificate for the client port. It encrypts, but clients cannot verify the
   * member.
   */
  clientAutoTls: field("auto-tls", "bool", "false", "Client TLS with a self-signed certificate."),
  /** The certificate for `https` peer URLs. The member also shows it when it calls others. */
  peerCertFile: part("peer-cert-file", "string", "", "Server certificate for the peer port."),
  /** The private key of `--peer-cert-file`. */
  peerKeyFile: part("peer-key-file", "string", "", "Key of --peer-cert-file."),
  /** Requires a certificate from each member, signed by `--peer-trusted-ca-file`. */
  peerClientCertAuth: part(
    "peer-client-cert-auth",
    "bool",
    "false",
    "Ask peers for a certificate.",
  ),
  /**
   * The certificate that the member shows when it calls other members. Empty means
   * `--peer-cert-file`.
   */
  peerClientCertFile: part(
    "peer-client-cert-file",
    "string",
    "",
    "Client certificate for calls to peers.",
  ),
  /** The private key of `--peer-client-cert-file`. */
  peerClientKeyFile: part("peer-client-key-file", "string", "", "Key of --peer-client-cert-file."),
  /** The certificate authorities (CAs) that verify other members' certificates. */
  peerTrustedCaFile: part("peer-trusted-ca-file", "string", "", "CA of peer certificates."),
  /** Accepts only members whose certificate has one of these common names. */
  peerCertAllowedCn: part("peer-cert-allowed-cn", "strings", "", "Common names allowed for peers."),
  /** Accepts only members whose certificate is valid for one of these host names. */
  peerCertAllowedHostname: part(
    "peer-cert-allowed-hostname",
    "strings",
    "",
    "Names allowed in peer certificates.",
  ),
  /**
   * Makes a self-signed certificate for the peer port. It encrypts, but members cannot verify each
   * other.
   */
  peerAutoTls: field("peer-auto-tls", "bool", "false", "Peer TLS with a self-signed certificate."),
  /** For how many years the certificates of `--auto-tls` and `--peer-auto-tls` are valid. */
  selfSignedCertValidityYears: field(
    "self-signed-cert-validity",
    "uint",
    "1",
    "Years a self-signed certificate is valid.",
  ),
  /** A certificate revocation list. Members with a certificate on it are refused. */
  peerCrlFile: part("peer-crl-file", "string", "", "Revoked peer certificates."),
  /**
   * Does not check that a calling member's address is in its certificate. Members behind NAT need
   * this.
   */
  peerSkipClientSanVerification: part(
    "peer-skip-client-san-verification",
    "bool",
    "false",
    "Do not check a peer's SAN.",
  ),
  /** The cipher suites allowed for TLS 1.2, by Go's names. Those of TLS 1.3 cannot be chosen. */
  cipherSuites: part("cipher-suites", "strings", "", "TLS 1.2 suites, by Go's names."),
  /** The origins whose web pages may read responses and open WebSockets. `*` allows all. Without this flag, `quorate serve` refuses all pages. */
  cors: part("cors", "strings", "*", "Origins allowed to call from a browser."),
  /**
   * The host names accepted in HTTP requests without TLS. This guards against DNS rebinding. `*`
   * allows all.
   */
  hostWhitelist: field(
    "host-whitelist",
    "strings",
    "*",
    "Host names accepted on plain HTTP.",
    (list): readonly string[] => [...new Set(list.split(","))].toSorted(),
  ),
  /** The oldest TLS version that is accepted: `TLS1.2` or `TLS1.3`. */
  tlsMinVersion: part("tls-min-version", "string", "TLS1.2", "TLS1.2 or TLS1.3."),
  /** The newest TLS version that is accepted: `TLS1.2` or `TLS1.3`. Empty means the newest. */
  tlsMaxVersion: part("tls-max-version", "string", "", "TLS1.2, TLS1.3 or empty."),
};

export const authFlags = {
  /**
   * The kind of token that a login gets: `simple`, or `jwt` with its keys. See
   * [Security](../security.md#authentication-users-and-roles-rbac).
   */
  authToken: field("auth-token", "string", "simple", "simple, or jwt with its options."),
  /** The cost of hashing a password, from 4 to 31. Each step doubles the time of a login. */
  bcryptCost: field("bcrypt-cost", "uint", "10", "Cost of hashing a password: 4 to 31."),
  /** For how many seconds after its last use a simple token stays valid. */
  authTokenTtlMs: field(
    "auth-token-ttl",
    "uint",
    "300",
    "Seconds a simple token lives.",
    (seconds) => seconds * 1000,
  ),
};
