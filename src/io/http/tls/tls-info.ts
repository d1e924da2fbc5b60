// The TLS settings of one side of a connection: etcd's transport.TLSInfo (client/pkg/transport).

/** A value of `--tls-min-version` or `--tls-max-version`. Empty means the library's default. */
export type TlsVersion = "" | "TLS1.2" | "TLS1.3";

export interface TlsInfo {
  /** The server's certificate; a client's too, unless `clientCertFile` names another. */
  readonly certFile: string;
  readonly keyFile: string;
  readonly clientCertFile: string;
  readonly clientKeyFile: string;
  /** The trusted CAs. Setting only this already makes a server demand client certificates. */
  readonly trustedCaFile: string;
  readonly clientCertAuth: boolean;
  /** Revoked serial numbers (DER); read again at each handshake. */
  readonly crlFile: string;
  /** The other end must have one of these common names. Excludes `allowedHostnames`. */
  readonly allowedCommonNames: readonly string[];
  /** The other end's certificate must be valid for one of these names or addresses. */
  readonly allowedHostnames: readonly string[];
  /** Skips the check of a client's address against its certificate. */
  readonly skipClientSanVerify: boolean;
  /** Trust any server. */
  readonly insecureSkipVerify: boolean;
  /** Go's names for the cipher suites. If empty, Go's defaults apply. */
  readonly cipherSuites: readonly string[];
  readonly minVersion: TlsVersion;
  readonly maxVersion: TlsVersion;
  /** Set by `--auto-tls`. Outgoing connections then trust any server. */
  readonly isSelfSigned: boolean;
  /** The name a server must prove, instead of the one that was dialled. */
  readonly serverName: string;
}

export const noTls: TlsInfo = {
  certFile: "",
  keyFile: "",
  clientCertFile: "",
  clientKeyFile: "",
  trustedCaFile: "",
  clientCertAuth: false,
  crlFile: "",
  allowedCommonNames: [],
  allowedHostnames: [],
  skipClientSanVerify: false,
  insecureSkipVerify: false,
  cipherSuites: [],
  minVersion: "",
  maxVersion: "",
  isSelfSigned: false,
  serverName: "",
};

/** Whether neither a certificate nor a key is configured. */
export const isEmptyTls = (info: TlsInfo): boolean => info.certFile === "" && info.keyFile === "";

/** Formats the settings as etcd logs them (TLSInfo.String). */
export const tlsInfoText = (info: TlsInfo): string =>
  `cert = ${info.certFile}, key = ${info.keyFile}, client-cert=${info.clientCertFile}, ` +
  `client-key=${info.clientKeyFile}, trusted-ca = ${info.trustedCaFile}, ` +
  `client-cert-auth = ${info.clientCertAuth}, crl-file = ${info.crlFile}`;

const quotedList = (names: readonly string[]): string =>
  `[${names.map((name) => JSON.stringify(name)).join(" ")}]`;

/** Validates the settings before any file is read (TLSInfo.baseConfig). Throws with etcd's text. */
export function checkTlsInfo(info: TlsInfo): void {
  if (info.certFile === "" || info.keyFile === "") {
    throw new Error(
      `KeyFile and CertFile must both be present[key: ${info.keyFile}, cert: ${info.certFile}]`,
    );
  }
  if ((info.clientKeyFile === "") !== (info.clientCertFile === "")) {
    throw new Error(
      "ClientKeyFile and ClientCertFile must both be present or both absent: " +
        `key: ${info.clientKeyFile}, cert: ${info.clientCertFile}]`,
    );
  }
  if (info.allowedCommonNames.length > 0 && info.allowedHostnames.length > 0) {
    throw new Error(
      "AllowedCNs and AllowedHostnames are mutually exclusive " +
        `(cns=${quotedList(info.allowedCommonNames)}, ` +
        `hostnames=${quotedList(info.allowedHostnames)})`,
    );
  }
}

/** Throws with etcd's text if the versions are unknown, or contradict each other or the suites. */
export function checkTlsVersions({ minVersion, maxVersion, cipherSuites }: TlsInfo): void {
  for (const version of [minVersion, maxVersion]) {
    if (!["", "TLS1.2", "TLS1.3"].includes(version)) {
      const given = JSON.stringify(version);
      throw new Error(`unexpected TLS version ${given} (must be one of: TLS1.2, TLS1.3)`);
    }
  }
  if (maxVersion !== "" && minVersion > maxVersion) {
    throw new Error(`min version (${minVersion}) is greater than max version (${maxVersion})`);
  }
  if (minVersion === "TLS1.3" && cipherSuites.length > 0) {
    throw new Error("cipher suites cannot be configured when only TLS1.3 is enabled");
  }
}
