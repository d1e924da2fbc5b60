// The TLS configuration, with the checks and messages of embed.Config.
import { noTls, type TlsInfo, type TlsVersion } from "../../io/http/index.ts";

export interface SecurityConfig {
  readonly clientTls: TlsInfo;
  readonly peerTls: TlsInfo;
  /** Generates a self-signed certificate if none is given. */
  readonly clientAutoTls: boolean;
  readonly peerAutoTls: boolean;
  readonly selfSignedCertValidityYears: number;
}

/** Reads flag values by name. `text` gives "" for what was not set. */
export function readSecurity(text: (name: string) => string): SecurityConfig {
  const bool = (name: string): boolean => text(name) === "true";
  // Kept in order and with repetitions, as Go's StringsValue does.
  const list = (name: string): string[] => (text(name) === "" ? [] : text(name).split(","));
  const common = {
    ...noTls,
    cipherSuites: list("cipher-suites"),
    minVersion: text("tls-min-version") as TlsVersion,
    maxVersion: text("tls-max-version") as TlsVersion,
  };
  return {
    clientTls: {
      ...common,
      certFile: text("cert-file"),
      keyFile: text("key-file"),
      clientCertFile: text("client-cert-file"),
      clientKeyFile: text("client-key-file"),
      trustedCaFile: text("trusted-ca-file"),
      clientCertAuth: bool("client-cert-auth"),
      crlFile: text("client-crl-file"),
      // Only a configuration file can set these two.
      allowedCommonNames: list(fileOnly.clientAllowedCommonNames),
      skipClientSanVerify: bool(fileOnly.clientSkipSanVerification),
      allowedHostnames: list("client-cert-allowed-hostname"),
    },
    peerTls: {
      ...common,
      certFile: text("peer-cert-file"),
      keyFile: text("peer-key-file"),
      clientCertFile: text("peer-client-cert-file"),
      clientKeyFile: text("peer-client-key-file"),
      trustedCaFile: text("peer-trusted-ca-file"),
      clientCertAuth: bool("peer-client-cert-auth"),
      crlFile: text("peer-crl-file"),
      allowedCommonNames: list("peer-cert-allowed-cn"),
      allowedHostnames: list("peer-cert-allowed-hostname"),
      skipClientSanVerify: bool("peer-skip-client-san-verification"),
    },
    clientAutoTls: bool("auto-tls"),
    peerAutoTls: bool("peer-auto-tls"),
    selfSignedCertValidityYears: Number(text("self-signed-cert-validity")),
  };
}

/** Settings that exist only in a configuration file. They have values but no flags. */
export const fileOnly = {
  clientAllowedCommonNames: "client-transport-security.allowed-cn",
  clientSkipSanVerification: "client-transport-security.skip-client-san-verification",
} as const;
