// The fields of a certificate (RFC 5280 §4.1) that verification reads, and that node:crypto does not show.
import type { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import {
  type DerValue,
  encodeValues,
  firstIn,
  hexOf,
  partsOf,
  serialOf,
  tags,
  unsignedOf,
} from "./der.ts";
import { type CertificateNames, namesOf } from "./host-names.ts";

/**
 * The extensions that verification knows, with their object identifiers in hex (RFC 5280 §4.2.1). A
 * certificate with any other critical extension is rejected.
 */
export const extensionIds = {
  keyUsage: "551d0f",
  alternativeNames: "551d11",
  basicConstraints: "551d13",
  nameConstraints: "551d1e",
  distributionPoints: "551d1f",
  policies: "551d20",
  policyMappings: "551d21",
  policyConstraints: "551d24",
  extendedKeyUsage: "551d25",
  inhibitAnyPolicy: "551d36",
} as const;

interface Extension {
  readonly isCritical: boolean;
  readonly bytes: Uint8Array;
}

export class Certificate {
  readonly x509: X509Certificate;
  readonly names: CertificateNames;
  readonly version: number;
  readonly serial: string;
  /** The names' DER in hex. Go compares them byte for byte. */
  readonly issuer: string;
  readonly subject: string;
  readonly signatureAlgorithm: readonly DerValue[];
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly extensions = new Map<string, Extension>();
  /** Why Go's parser would refuse it, though OpenSSL's did not. */
  readonly flaw: string | undefined;

  /** Throws if the certificate is not DER. */
  constructor(x509: X509Certificate) {
    this.x509 = x509;
    this.names = namesOf(x509);
    // A certificate's first part is the TBSCertificate, with these fields: an optional version (tag
    // [0]), serial number, signature algorithm, issuer, validity, subject, public key, and optional
    // ones that end with the extensions (tag [3]).
    const fields = partsOf(partsOf(firstIn(x509.raw))[0]);
    const [version] = fields[0]?.tag === tags.context ? partsOf(fields.shift()) : [];
    const [serial, algorithm, issuer, validity, subject, , ...optional] = fields;
    const [notBefore, notAfter] = partsOf(validity);
    this.version = version === undefined ? 1 : unsignedOf(version.bytes) + 1;
    this.serial = serialOf(serial!);
    this.issuer = hexOf(issuer);
    this.subject = hexOf(subject);
    this.signatureAlgorithm = partsOf(algorithm);
    this.notBeforeMs = timeOf(notBefore!);
    this.notAfterMs = timeOf(notAfter!);
    const list = partsOf(partsOf(optional.find(({ tag }) => tag === tags.context + 3))[0]);
    for (const parts of list.map(partsOf)) {
      const isCritical = parts.length === 3 && parts[1]!.bytes[0] !== 0;
      this.extensions.set(hexOf(parts[0]), { isCritical, bytes: parts.at(-1)!.bytes });
    }
    if (this.version > 3) this.flaw = "invalid version";
    else if (serial!.bytes[0]! >= 0x80) this.flaw = "negative serial number";
    else if (Number.isNaN(this.notBeforeMs + this.notAfterMs)) this.flaw = "malformed validity";
    else if (this.extensions.size < list.length)
      this.flaw = "certificate contains duplicate extension";
  }

  /** Returns an extension's value, if it is present. Throws if it is malformed. */
  extension(name: keyof typeof extensionIds): DerValue | undefined {
    const found = this.extensions.get(extensionIds[name]);
    if (found === undefined) return undefined;
    const value = firstIn(found.bytes);
    if (value?.tag !== (name === "keyUsage" ? tags.bitString : tags.sequence))
      throw new Error(`malformed ${name}`);
    return value;
  }

  /** The subject's name as DER, for a certificate that names this one as its issuer or renews it. */
  get subjectDer(): Uint8Array {
    return encodeValues([{ tag: tags.sequence, bytes: Buffer.from(this.subject, "hex") }]);
  }

  /** The subject key identifier (RFC 5280 §4.2.1.2). */
  get keyId(): Uint8Array | undefined {
    const found = this.extensions.get("551d0e");
    return found && firstIn(found.bytes)?.bytes;
  }

  isSignedBy(issuer: Certificate): boolean {
    return this.x509.verify(issuer.x509.publicKey);
  }
}

/** RFC 5280 §4.1.2.5. Returns NaN for any other form. */
function timeOf({ tag, bytes }: DerValue): number {
  const text = Buffer.from(bytes).toString("latin1");
  // A UTCTime begins with a two-digit year: 00 to 49 mean 20xx, and 50 to 99 mean 19xx.
  const century = tag !== tags.utcTime ? "" : text < "50" ? "20" : "19";
  const [, year, month, day, hour, minute, second = "00", zone] =
    /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)?(Z|[+-]\d{4})$/.exec(century + text) ?? [];
  return zone === undefined
    ? NaN
    : Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}${zone}`);
}

/**
 * Returns the certificates that the peer sent, its own first. Call it only once for a socket: Node 20 and
 * 22 remove them from the socket when they are read.
 */
export function peerCertificates(socket: TLSSocket): X509Certificate[] {
  const sent: X509Certificate[] = [];
  for (
    let next = socket.getPeerX509Certificate();
    next !== undefined;
    next = next.issuerCertificate
  ) {
    sent.push(next);
  }
  return sent;
}

/**
 * The content of a SubjectPublicKeyInfo (RFC 8410 §4): the algorithm X25519, and a bit string of 32
 * bytes with its base point, 9. X25519 is only for key exchange, so no signature matches this key.
 */
const unusableKey = `300506032b656e032100${"09".padEnd(64, "0")}`;

/**
 * Returns a CA's certificate with its key replaced by one that cannot have signed anything.
 *
 * We verify client certificates ourselves, and need OpenSSL only to announce the CAs' names to
 * clients. But node:tls announces a CA only if OpenSSL also verifies with it. Given two CAs with
 * the same name, OpenSSL may try the wrong one, and the error that this leaves in its queue can end
 * the handshake. With a key of the wrong type, it never gets as far as checking a signature.
 */
export function nameOnlyPem({ x509 }: Certificate): string {
  const sequence = (parts: readonly DerValue[]): DerValue => ({
    tag: tags.sequence,
    bytes: encodeValues(parts),
  });
  const [body, ...signature] = partsOf(firstIn(x509.raw));
  const fields = partsOf(body);
  // The public key is the sixth field, or the seventh if there is a version.
  fields[fields[0]!.tag === tags.context ? 6 : 5] = {
    tag: tags.sequence,
    bytes: Buffer.from(unusableKey, "hex"),
  };
  const text = encodeValues([sequence([sequence(fields), ...signature])]).toString("base64");
  return `-----BEGIN CERTIFICATE-----\n${text.replaceAll(/.{1,64}/g, "$&\n")}-----END CERTIFICATE-----\n`;
}
