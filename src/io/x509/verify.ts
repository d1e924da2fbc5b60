// Looks for a valid chain from a peer's certificate to a trusted one, as Go's Certificate.Verify does.
// OpenSSL builds only one chain, and has other rules for key usages and for the trusted certificate.
import type { X509Certificate } from "node:crypto";
import { Certificate, extensionIds } from "./certificate.ts";
import { hexOf, partsOf, tags, unsignedOf } from "./der.ts";
import { constraintsOf, isKnownName, whyConstrained } from "./name-constraints.ts";
import type { CertificatePool } from "./pool.ts";

/** RFC 8446 §6. */
const alerts = { badCertificate: 42, expired: 45, unknownCa: 48 } as const;

/** A refusal that Go reports to the peer with an alert. */
export class CertificateError extends Error {
  readonly alert: number;

  constructor(message: string, alert: number = alerts.badCertificate) {
    super(message);
    this.alert = alert;
  }
}

const refusal = (why: string, alert?: number): CertificateError =>
  new CertificateError(`tls: failed to verify certificate: x509: ${why}`, alert);

export interface VerifyOptions {
  readonly roots: CertificatePool;
  readonly usage: "serverAuth" | "clientAuth";
  readonly nowMs: number;
}

/** Go's limit on the issuers that one search tries. */
const attemptsMax = 100;
const usageIds = {
  serverAuth: "2b06010505070301",
  clientAuth: "2b06010505070302",
  any: "551d2500",
} as const;
const knownExtensions: readonly string[] = Object.values(extensionIds);
const curves: readonly string[] = ["secp224r1", "prime256v1", "secp384r1", "secp521r1"];
/** RSA or ECDSA with SHA-256, SHA-384 or SHA-512, and Ed25519. */
const strongSignature = /^(?:2a864886f70d01010[bcd]|2a8648ce3d04030[234]|2b6570)$/;
const rsaPss = "2a864886f70d01010a";
/** The length of SHA-256, SHA-384 and SHA-512, by their ids. */
const hashBytes: Readonly<Record<string, number>> = {
  "608648016503040201": 32,
  "608648016503040202": 48,
  "608648016503040203": 64,
};
const keyCertSign = 0x04;

/** Returns the certificates that were sent if the first one is trusted, or else the refusal. */
export function verifyChain(
  sent: readonly X509Certificate[],
  options: VerifyOptions,
): Certificate[] | CertificateError {
  if (sent.length === 0) return new CertificateError("tls: peer didn't provide a certificate");
  try {
    const certificates = sent.map((each) => new Certificate(each));
    const flaw = certificates.find((each) => each.flaw !== undefined)?.flaw;
    if (flaw !== undefined) return refusal(flaw);
    return search(certificates[0]!, certificates.slice(1), options) ?? certificates;
  } catch {
    return refusal("malformed certificate");
  }
}

function search(
  leaf: Certificate,
  intermediates: readonly Certificate[],
  options: VerifyOptions,
): CertificateError | undefined {
  const { roots } = options;
  let error = whyInvalid(leaf, options);
  if (error !== undefined) return error;
  if (roots.named(leaf.subject).some(({ x509 }) => x509.raw.equals(leaf.x509.raw)))
    return undefined;
  let attempts = 0;
  const reachesRoot = (chain: readonly Certificate[]): boolean => {
    const child = chain.at(-1)!;
    const anchors = roots.named(child.issuer);
    const others = intermediates.filter(
      (each) => each.subject === child.issuer && !chain.includes(each),
    );
    return [...anchors, ...others].some((parent) => {
      if (++attempts > attemptsMax) return false;
      const isAnchor = anchors.includes(parent);
      if (!maySign(parent, isAnchor) || !hasUsableKey(parent) || !child.isSignedBy(parent))
        return false;
      const why = whyInvalid(parent, options) ?? whyNotIssuer(parent, chain);
      if (why === undefined && !isAnchor) return reachesRoot([...chain, parent]);
      // Names are compared only in a trusted chain, because an unauthenticated client could make
      // that expensive.
      const last = why ?? whyNamesRefused([...chain, parent]);
      error ??= last;
      return last === undefined;
    });
  };
  if (reachesRoot([leaf])) return undefined;
  return error ?? refusal("certificate signed by unknown authority", alerts.unknownCa);
}

/** The rules for every certificate of a chain, the trusted one too. */
function whyInvalid(
  certificate: Certificate,
  { nowMs, usage }: VerifyOptions,
): CertificateError | undefined {
  const { notBeforeMs, notAfterMs } = certificate;
  if (hasUnhandledExtension(certificate)) return refusal("unhandled critical extension");
  if (!(nowMs >= notBeforeMs && nowMs <= notAfterMs)) {
    const limit =
      nowMs < notBeforeMs ? `before ${timeText(notBeforeMs)}` : `after ${timeText(notAfterMs)}`;
    const detail = `current time ${timeText(nowMs)} is ${limit}`;
    return refusal(`certificate has expired or is not yet valid: ${detail}`, alerts.expired);
  }
  if (!hasUsableKey(certificate)) return refusal("unsupported type or size of public key");
  const usages = partsOf(certificate.extension("extendedKeyUsage")).map(hexOf);
  const isUsable =
    usages.length === 0 || usages.includes(usageIds[usage]) || usages.includes(usageIds.any);
  return isUsable ? undefined : refusal("certificate specifies an incompatible key usage");
}

const timeText = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, "");

function hasUnhandledExtension(certificate: Certificate): boolean {
  return [...certificate.extensions].some(([id, { isCritical }]) => {
    if (!isCritical) return false;
    if (id === extensionIds.nameConstraints)
      return !constraintsOf(certificate).flat().every(isKnownName);
    if (id !== extensionIds.alternativeNames) return !knownExtensions.includes(id);
    return !partsOf(certificate.extension("alternativeNames")).some(isKnownName);
  });
}

function hasUsableKey({ x509 }: Certificate): boolean {
  const { asymmetricKeyType: type, asymmetricKeyDetails: details } = x509.publicKey;
  const { modulusLength = 0, publicExponent = 0n, namedCurve = "" } = details ?? {};
  if (type === "rsa")
    return modulusLength >= 1024 && publicExponent > 1n && publicExponent < 2n ** 31n;
  return type === "ed25519" || curves.includes(namedCurve);
}

function maySign(parent: Certificate, isAnchor: boolean): boolean {
  // Versions 1 and 2 cannot say whether they are a CA.
  if (parent.version < 3) return isAnchor;
  const [isCa] = partsOf(parent.extension("basicConstraints"));
  if (isCa?.tag !== tags.boolean || isCa.bytes[0] !== 0xff) return false;
  const usages = parent.extension("keyUsage")?.bytes.subarray(1);
  return usages === undefined || unsignedOf(usages) === 0 || (usages[0]! & keyCertSign) !== 0;
}

/** Go knows RSA-PSS only with one strong hash for the message and the mask, and a salt as long as that hash. */
function isGosPss(parameters: Parameters<typeof partsOf>[0]): boolean {
  const [hash, mask, salt] = partsOf(parameters).map((field) => partsOf(field)[0]);
  const [hashId, maskHashId] = [hash, partsOf(mask)[1]].map((each) => hexOf(partsOf(each)[0]));
  return (
    hashId === maskHashId && salt !== undefined && unsignedOf(salt.bytes) === hashBytes[hashId!]
  );
}

/** `below` begins with the leaf, and ends with the certificate that `parent` has signed. */
function whyNotIssuer(
  parent: Certificate,
  below: readonly Certificate[],
): CertificateError | undefined {
  const [algorithm, parameters] = below.at(-1)!.signatureAlgorithm;
  const isStrong =
    hexOf(algorithm) === rsaPss ? isGosPss(parameters) : strongSignature.test(hexOf(algorithm));
  if (!isStrong) return refusal("cannot verify signature: insecure algorithm", alerts.unknownCa);
  const [, pathLength] = partsOf(parent.extension("basicConstraints"));
  const isTooLong = pathLength !== undefined && below.length - 1 > unsignedOf(pathLength.bytes);
  return isTooLong ? refusal("too many intermediates for path length constraint") : undefined;
}

function whyNamesRefused(chain: readonly Certificate[]): CertificateError | undefined {
  for (const [at, authority] of chain.entries()) {
    const why = whyConstrained(authority, chain.slice(0, at));
    if (why !== undefined) {
      return refusal(
        `a root or intermediate certificate is not authorized to sign for this name: ${why}`,
      );
    }
  }
  return undefined;
}
