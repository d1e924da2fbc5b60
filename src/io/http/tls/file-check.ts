// Checks the TLS files as they are now on disk. A running member does not notice bad ones, because
// it keeps the last good pair and its open connections need no handshake.
import { X509Certificate } from "node:crypto";
import { errorText } from "../../../base/index.ts";
import {
  type Certificate,
  CertificatePool,
  namesOf,
  verifyChain,
  whyNotValidFor,
} from "../../x509/index.ts";
import { nodeTls } from "../node-tls.ts";
import { openSslCiphers } from "./cipher-suites.ts";
import { readKeyPair, readPool, readValidCertificates } from "./pem-files.ts";
import { RevocationFile } from "./revocation.ts";
import { checkAllowed } from "./server-tls.ts";
import type { TlsInfo } from "./tls-info.ts";

/** The flag that names a file, without the prefix `peer-`. */
type TlsFile = "cert-file" | "client-cert-file" | "trusted-ca-file" | "crl-file";

export interface TlsFileProblem {
  readonly file: TlsFile;
  readonly reason: string;
}

const pairsOf = (info: TlsInfo) =>
  [
    { file: "cert-file" as const, cert: info.certFile, key: info.keyFile },
    { file: "client-cert-file" as const, cert: info.clientCertFile, key: info.clientKeyFile },
  ].filter(({ cert }) => cert !== "");

const certificatesIn = (path: string): X509Certificate[] =>
  readValidCertificates(path).map((pem) => new X509Certificate(pem));

/**
 * Returns the files that would make startup fail, or with which no peer or client could be
 * admitted.
 */
export function unusableTlsFiles(info: TlsInfo): TlsFileProblem[] {
  const problems: TlsFileProblem[] = [];
  const attempt = (file: TlsFile, use: () => unknown): void => {
    try {
      use();
    } catch (error) {
      problems.push({ file, reason: errorText(error) });
    }
  };
  for (const { file, cert, key } of pairsOf(info)) {
    attempt(file, () =>
      nodeTls().createSecureContext({
        ...readKeyPair(cert, key),
        ca: [],
        ciphers: openSslCiphers([]),
      }),
    );
  }
  attempt("trusted-ca-file", () => {
    if (info.trustedCaFile !== "" && readPool(info.trustedCaFile).length === 0)
      throw new Error(`${info.trustedCaFile} contains no certificate`);
  });
  const reason =
    info.crlFile === "" ? undefined : new RevocationFile(info.crlFile).whyRefused([], 0);
  return reason === undefined ? problems : [...problems, { file: "crl-file", reason }];
}

function readableIn(path: string): CertificatePool {
  try {
    return new CertificatePool(path === "" ? [] : readValidCertificates(path));
  } catch {
    // `unusableTlsFiles` reports it.
    return new CertificatePool([]);
  }
}

/** The SHA-256 fingerprints of the CAs that any of these settings trust. */
export function trustedFingerprints(...infos: TlsInfo[]): string[] {
  const paths = new Set(infos.map(({ trustedCaFile }) => trustedCaFile));
  const authorities = [...paths].flatMap((path) => readableIn(path).certificates);
  return [...new Set(authorities.map(({ x509 }) => x509.fingerprint256))];
}

/** When each readable file expires. A chain expires at the earliest expiry date of its certificates. */
export function tlsFileEnds(info: TlsInfo, nowMs = Date.now()): { file: TlsFile; endMs: number }[] {
  const chains = pairsOf(info)
    .map(({ file, cert }) => ({ file, chain: readableIn(cert).certificates }))
    .filter(({ chain }) => chain.length > 0);
  const ends = chains.map(({ file, chain }) => ({ file, endMs: Math.min(...endsOf(chain)) }));
  const pool = readableIn(info.trustedCaFile);
  if (pool.certificates.length === 0) return ends;
  const inUse = chains.flatMap(({ chain }) => pool.trustEndMs(chain) ?? []);
  const endMs = inUse.length > 0 ? Math.min(...inUse) : nextEndMs(pool, nowMs);
  return [...ends, { file: "trusted-ca-file", endMs }];
}

const endsOf = (certificates: readonly Certificate[]): number[] =>
  certificates.map(({ notAfterMs }) => notAfterMs);

/**
 * Returns the next CA expiry in a file that has not signed the member's own certificate. Clients
 * may depend on any CA in it.
 */
function nextEndMs(pool: CertificatePool, nowMs: number): number {
  // A CA that was renewed with the same key lasts as long as its renewal.
  const ends = pool.certificates.map(({ subject, x509 }) =>
    Math.max(
      ...endsOf(pool.named(subject).filter((each) => each.x509.publicKey.equals(x509.publicKey))),
    ),
  );
  const ahead = ends.filter((endMs) => endMs >= nowMs);
  return ahead.length > 0 ? Math.min(...ahead) : Math.max(...ends);
}

/**
 * Why a peer with the same settings would refuse this member, which it dials at `hosts`. The chain is
 * judged only against a CA file.
 * @throws if a file is unusable.
 */
export function refusalsByPeers(
  info: TlsInfo,
  hosts: readonly string[],
  nowMs: number,
): TlsFileProblem[] {
  const pairs = pairsOf(info);
  if (pairs.length === 0 || info.isSelfSigned) return [];
  const hasCa = info.trustedCaFile !== "";
  const roots = hasCa ? new CertificatePool(readPool(info.trustedCaFile)) : undefined;
  const judge = ({ file, cert }: (typeof pairs)[number], usage: "serverAuth" | "clientAuth") => {
    const sent = certificatesIn(cert);
    const names = namesOf(sent[0]!);
    const chain = roots === undefined ? [] : verifyChain(sent, { roots, usage, nowMs });
    const reasons: (string | undefined)[] = [];
    if (chain instanceof Error) reasons.push(withoutTime(chain.message));
    else if (usage === "clientAuth" && info.crlFile !== "") {
      const serials = chain.map(({ serial }) => serial);
      reasons.push(new RevocationFile(info.crlFile).whyRefused(serials, 0));
    }
    if (checkAllowed(info, names) !== undefined) reasons.push(notAllowed(info, names.commonName));
    if (usage === "serverAuth") {
      for (const host of hosts) reasons.push(whyNotValidFor(names, info.serverName || host));
    }
    return reasons.flatMap((reason) => (reason === undefined ? [] : { file, reason }));
  };
  return [
    ...judge(pairs[0]!, "serverAuth"),
    ...(hasCa || info.clientCertAuth ? judge(pairs.at(-1)!, "clientAuth") : []),
  ];
}

const notAllowed = ({ allowedCommonNames, allowedHostnames }: TlsInfo, name: string): string =>
  allowedCommonNames.length > 0
    ? `its common name is "${name}", but --peer-cert-allowed-cn is ${allowedCommonNames.join()}`
    : `none of its names matches --peer-cert-allowed-hostname=${allowedHostnames.join()}`;

/** A reason becomes a metric's label, so it must stay the same from one scrape to the next. */
export const withoutTime = (reason: string): string =>
  reason.replace(/current time \S+/, "the time");
