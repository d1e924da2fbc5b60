// One listener's TLS configuration, and its rules for client certificates.
import { constants } from "node:crypto";
import type { SecureContext, TLSSocket, TLSSocketOptions } from "node:tls";
import type { Log } from "../../host/index.ts";
import {
  CertificateError,
  type CertificateNames,
  nameOnlyPem,
  peerCertificates,
  verifyChain,
  whyNotValidFor,
} from "../../x509/index.ts";
import { nodeTls } from "../node-tls.ts";
import { checkCipherSuites } from "./cipher-suites.ts";
import { systemResolver, whyNotFrom } from "./client-address.ts";
import { readKeyPair } from "./pem-files.ts";
import { RevocationFile } from "./revocation.ts";
import { protocolOptions, WatchedFiles } from "./secure-context.ts";
import { checkTlsInfo, type TlsInfo, tlsInfoText } from "./tls-info.ts";

export interface ServerTlsOptions {
  readonly log: Log;
  /** Checks a client's address against its certificate. Peer and metrics ports do; client ports do not. */
  readonly checksRemoteAddress?: boolean;
}

/**
 * A resumed session lacks the client's chain, so it could not be verified again. Resumption is therefore
 * off where client certificates are requested. Disabling tickets suffices: node:tls has no session cache.
 */
const withoutSessions = constants.SSL_OP_NO_TICKET;

export interface Verdict {
  /** Undefined admits the client. */
  readonly error?: Error | undefined;
  /** The names in its certificate, if that is trusted. */
  readonly names?: CertificateNames;
}

export class ServerTls {
  readonly #info: TlsInfo;
  readonly #files: WatchedFiles;
  readonly #revoked: RevocationFile | undefined;
  readonly #checksAddress: boolean;
  #context: SecureContext;

  private constructor(
    info: TlsInfo,
    files: WatchedFiles,
    revoked: RevocationFile | undefined,
    options: ServerTlsOptions,
  ) {
    this.#info = info;
    this.#files = files;
    this.#revoked = revoked;
    this.#checksAddress = options.checksRemoteAddress === true && !info.skipClientSanVerify;
    this.#context = this.#newContext();
  }

  /** Reads and checks the configuration. Throws with etcd's text. */
  static load(info: TlsInfo, options: ServerTlsOptions): ServerTls {
    checkTlsInfo(info);
    checkCipherSuites(info.cipherSuites);
    readKeyPair(info.certFile, info.keyFile);
    if (info.clientCertFile !== "") readKeyPair(info.clientCertFile, info.clientKeyFile);
    if (info.trustedCaFile !== "") {
      options.log.info("Loading cert pool", {
        cs: [info.trustedCaFile],
        tlsinfo: tlsInfoText(info),
      });
    }
    const files = new WatchedFiles(info, options.log, "peer");
    const revoked = info.crlFile === "" ? undefined : new RevocationFile(info.crlFile);
    return new ServerTls(info, files, revoked, options);
  }

  /**
   * Whether clients must present a certificate. A trusted CA file alone implies that
   * (TLSInfo.ServerConfig).
   */
  get wantsCertificate(): boolean {
    return this.#info.trustedCaFile !== "" || this.#info.clientCertAuth;
  }

  /** Returns the options for one handshake. It reloads the files first, as etcd does. */
  socketOptions(): TLSSocketOptions {
    if (this.#files.refresh()) this.#context = this.#newContext();
    // Without a `tls.Server`, `rejectUnauthorized` refuses only a client that sends no certificate.
    return {
      isServer: true,
      secureContext: this.#context,
      requestCert: this.wantsCertificate,
      rejectUnauthorized: true,
    };
  }

  #newContext(): SecureContext {
    const protocol = protocolOptions(this.#info);
    return nodeTls().createSecureContext({
      ...protocol,
      ...(this.wantsCertificate && { secureOptions: protocol.secureOptions | withoutSessions }),
      ...this.#files.own,
      ca: this.#info.trustedCaFile === "" ? [] : this.#files.trusted.certificates.map(nameOnlyPem),
      sessionIdContext: "etcd",
    });
  }

  /**
   * Verifies the client's certificate. The handshake has proven only that the client holds its key.
   */
  admit(socket: TLSSocket): Verdict | Promise<Verdict> {
    if (!this.wantsCertificate) return {};
    const roots = this.#files.trusted;
    const sent = verifyChain(peerCertificates(socket), {
      roots,
      usage: "clientAuth",
      nowMs: Date.now(),
    });
    if (sent instanceof Error) return { error: sent };
    const { names } = sent[0]!;
    const error = checkAllowed(this.#info, names);
    if (error !== undefined) return { error, names };
    const serials = sent.map(({ serial }) => serial);
    const conclude = (addressProblem?: string): Verdict => {
      const why = addressProblem ?? this.#revoked?.whyRefused(serials, performance.now());
      return { error: why === undefined ? undefined : new Error(why), names };
    };
    if (!this.#checksAddress) return conclude();
    return whyNotFrom(names, socket.remoteAddress, systemResolver).then(conclude);
  }
}

/** Returns the refusal of names that are not on the allow list. Without a list, all pass. */
export function checkAllowed(info: TlsInfo, names: CertificateNames): Error | undefined {
  const { allowedCommonNames, allowedHostnames } = info;
  const isAllowed =
    allowedCommonNames.length + allowedHostnames.length === 0 ||
    allowedCommonNames.includes(names.commonName) ||
    allowedHostnames.some((host) => whyNotValidFor(names, host) === undefined);
  return isAllowed ? undefined : new CertificateError("client certificate authentication failed");
}
