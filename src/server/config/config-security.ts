// The TLS configuration, with the checks and messages of embed.Config.
import { noTls, type TlsInfo, type TlsVersion } from "../../io/http/index.ts";
import type { Flags } from "./flag-table.ts";
import type { FlagValues } from "./flags.ts";

export interface SecurityConfig {
  readonly clientTls: TlsInfo;
  readonly peerTls: TlsInfo;
}

export function readSecurity(flags: Flags, { text }: FlagValues): SecurityConfig {
  // Kept in order and with repetitions, as Go's StringsValue does.
  const list = (items = ""): string[] => (items === "" ? [] : items.split(","));
  const common = {
    ...noTls,
    cipherSuites: list(flags.cipherSuites),
    minVersion: flags.tlsMinVersion as TlsVersion,
    maxVersion: flags.tlsMaxVersion as TlsVersion,
  };
  return {
    clientTls: {
      ...common,
      certFile: flags.certFile,
      keyFile: flags.keyFile,
      clientCertFile: flags.clientCertFile,
      clientKeyFile: flags.clientKeyFile,
      trustedCaFile: flags.trustedCaFile,
      clientCertAuth: flags.clientCertAuth,
      crlFile: flags.clientCrlFile,
      // Only a configuration file can set these two.
      allowedCommonNames: list(text.get(fileOnly.clientAllowedCommonNames)),
      skipClientSanVerify: text.get(fileOnly.clientSkipSanVerification) === "true",
      allowedHostnames: list(flags.clientCertAllowedHostname),
    },
    peerTls: {
      ...common,
      certFile: flags.peerCertFile,
      keyFile: flags.peerKeyFile,
      clientCertFile: flags.peerClientCertFile,
      clientKeyFile: flags.peerClientKeyFile,
      trustedCaFile: flags.peerTrustedCaFile,
      clientCertAuth: flags.peerClientCertAuth,
      crlFile: flags.peerCrlFile,
      allowedCommonNames: list(flags.peerCertAllowedCn),
      allowedHostnames: list(flags.peerCertAllowedHostname),
      skipClientSanVerify: flags.peerSkipClientSanVerification,
    },
  };
}

/** Settings that exist only in a configuration file. They have values but no flags. */
export const fileOnly = {
  clientAllowedCommonNames: "client-transport-security.allowed-cn",
  clientSkipSanVerification: "client-transport-security.skip-client-san-verification",
} as const;
