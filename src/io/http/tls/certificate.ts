// Writes X.509 certificates (RFC 5280 §4.1), which node:crypto can only read.
//
// It uses the low-level asn1js, because pkijs needs TypeScript's DOM types, and @peculiar/x509
// installs a global polyfill on `Reflect`.
import type { KeyObject } from "node:crypto";
import { isIP } from "node:net";
import type * as Asn1 from "asn1js";
import { nameOf, own, signatureAlgorithm, signed, timeOf, writers } from "./der.ts";

export interface CertificateName {
  readonly commonName?: string;
  readonly organization?: string;
}

export interface CertificateTemplate {
  readonly serialNumber: bigint;
  /**
   * Either the parts of a name, or its DER encoding copied from another certificate. Verifiers such
   * as Go's compare the issuer with the CA's subject byte for byte, so use the copy for an existing
   * CA.
   */
  readonly issuer: CertificateName | Uint8Array;
  readonly subject: CertificateName | Uint8Array;
  readonly notBefore: Date;
  readonly notAfter: Date;
  readonly publicKey: KeyObject;
  readonly isAuthority: boolean;
  readonly usages: readonly ("serverAuth" | "clientAuth")[];
  /** Names and addresses it is valid for. */
  readonly hosts: readonly string[];
  /**
   * The subject key identifier and the authority key identifier (RFC 5280 §4.2.1.2 and §4.2.1.1).
   * Strict verifiers, such as Python's, require both. Each extension is left out if its identifier
   * is undefined.
   */
  readonly keyIds?: { readonly subject: Uint8Array; readonly issuer: Uint8Array | undefined };
}

/** The certificate as PEM, signed with an EC, RSA or Ed25519 key. */
export async function writeCertificate(
  template: CertificateTemplate,
  signer: KeyObject,
): Promise<string> {
  const asn1 = await import("asn1js");
  const { seq, tagged } = writers(asn1);
  const algorithm = signatureAlgorithm(signer, asn1);
  const body = seq(
    tagged(0, new asn1.Integer({ value: 2 })),
    asn1.Integer.fromBigInt(template.serialNumber),
    algorithm.identifier,
    nameOf(template.issuer, asn1),
    seq(timeOf(template.notBefore, asn1), timeOf(template.notAfter, asn1)),
    nameOf(template.subject, asn1),
    asn1.fromBER(template.publicKey.export({ format: "der", type: "spki" })).result,
    tagged(3, seq(...extensionsOf(template, asn1))),
  );
  const text = signed(body, algorithm, signer, asn1).toString("base64");
  const lines = text.replaceAll(/.{64}/g, "$&\n").trimEnd();
  return `-----BEGIN CERTIFICATE-----\n${lines}\n-----END CERTIFICATE-----\n`;
}

const purposes = { serverAuth: "1.3.6.1.5.5.7.3.1", clientAuth: "1.3.6.1.5.5.7.3.2" };

/** Builds the certificate's extensions (RFC 5280 §4.2.1). */
function extensionsOf(template: CertificateTemplate, asn1: typeof Asn1): Asn1.Sequence[] {
  const { isAuthority, usages, hosts, keyIds } = template;
  const { seq, oid } = writers(asn1);
  const yes = (): Asn1.AsnType => new asn1.Boolean({ value: true });
  const extension = (id: string, isCritical: boolean, value: Asn1.AsnType): Asn1.Sequence =>
    seq(oid(id), ...(isCritical ? [yes()] : []), new asn1.OctetString({ valueHex: value.toBER() }));
  // The key usage is a bit string in which bit 0 is the highest. Every key gets digitalSignature
  // (0x80). Only an RSA key gets keyEncipherment (0x20, RFC 8813 §3). A CA also gets keyCertSign
  // (0x04) and cRLSign (0x02).
  const isRsa = template.publicKey.asymmetricKeyType === "rsa";
  const bits = 0x80 | (isRsa ? 0x20 : 0) | (isAuthority ? 0x06 : 0);
  const usage = new asn1.BitString({
    valueHex: own(Uint8Array.of(bits)),
    // DER leaves out the trailing zero bits.
    unusedBits: Math.log2(bits & -bits),
  });
  const made = [
    // keyUsage
    extension("2.5.29.15", true, usage),
    // basicConstraints
    extension("2.5.29.19", true, seq(...(isAuthority ? [yes()] : []))),
  ];
  if (usages.length > 0) {
    // extKeyUsage
    made.push(extension("2.5.29.37", false, seq(...usages.map((name) => oid(purposes[name])))));
  }
  if (hosts.length > 0) {
    // subjectAltName
    made.push(extension("2.5.29.17", false, seq(...hosts.map((host) => generalName(host, asn1)))));
  }
  if (keyIds !== undefined)
    made.push(
      // subjectKeyIdentifier
      extension("2.5.29.14", false, new asn1.OctetString({ valueHex: own(keyIds.subject) })),
    );
  if (keyIds?.issuer !== undefined) {
    // authorityKeyIdentifier, with only its field [0]. Tag class 3 is asn1js's "context-specific".
    const idBlock = { tagClass: 3, tagNumber: 0 };
    const id = new asn1.Primitive({ idBlock, valueHex: own(keyIds.issuer) });
    made.push(extension("2.5.29.35", false, seq(id)));
  }
  return made;
}

/** Encodes a host as a GeneralName: a dNSName, with the context tag [2], or an iPAddress, [7]. */
function generalName(host: string, asn1: typeof Asn1): Asn1.AsnType {
  const isName = isIP(host) === 0;
  return new asn1.Primitive({
    idBlock: { tagClass: 3, tagNumber: isName ? 2 : 7 },
    valueHex: own(isName ? Buffer.from(host) : addressBytes(host)),
  });
}

/** The 4 or 16 bytes of an address. */
function addressBytes(address: string): Uint8Array {
  if (isIP(address) === 4) return Uint8Array.from(address.split("."), Number);
  // The URL parser normalizes the address to groups of hex digits, even if it ends in an IPv4
  // address.
  const text = new URL(`http://[${address}]`).hostname.slice(1, -1);
  const [head = "", tail] = text.split("::");
  const words = (part: string): number[] =>
    part === "" ? [] : part.split(":").map((word) => Number.parseInt(word, 16));
  const last = words(tail ?? "");
  const first = words(head);
  const zeros = Array.from({ length: 8 - first.length - last.length }, () => 0);
  return Uint8Array.from([...first, ...zeros, ...last].flatMap((word) => [word >>> 8, word & 255]));
}
