// Encodes the parts that certificates and revocation lists share. These functions have the types of asn1js,
// which the package does not install, so no exported type may refer to this file.
import { type KeyObject, sign } from "node:crypto";
import type * as Asn1 from "asn1js";

/**
 * Copies bytes into an ArrayBuffer of exactly their length, which is the form that asn1js takes.
 */
export const own = (bytes: Uint8Array): ArrayBuffer => new Uint8Array(bytes).buffer;

interface Algorithm {
  readonly identifier: Asn1.Sequence;
  readonly digest: string | null;
}

/** RFC 5758 §3.2, RFC 4055 §5 and RFC 8410 §3. */
export function signatureAlgorithm(signer: KeyObject, asn1: typeof Asn1): Algorithm {
  const { seq, oid } = writers(asn1);
  if (signer.asymmetricKeyType === "rsa") {
    const identifier = seq(oid("1.2.840.113549.1.1.11"), new asn1.Null());
    return { identifier, digest: "sha256" };
  }
  if (signer.asymmetricKeyType === "ed25519")
    return { identifier: seq(oid("1.3.101.112")), digest: null };
  const isLarge = signer.asymmetricKeyDetails?.namedCurve === "secp521r1";
  return {
    identifier: seq(oid(`1.2.840.10045.4.3.${isLarge ? 4 : 2}`)),
    digest: isLarge ? "sha512" : "sha256",
  };
}

export function signed(
  body: Asn1.Sequence,
  { identifier, digest }: Algorithm,
  signer: KeyObject,
  asn1: typeof Asn1,
): Buffer {
  const signature = sign(digest, Buffer.from(body.toBER()), signer);
  const bits = new asn1.BitString({ valueHex: own(signature) });
  return Buffer.from(writers(asn1).seq(body, identifier, bits).toBER());
}

/** Shorthands for the common ASN.1 types. */
export function writers(asn1: typeof Asn1): {
  readonly seq: (...value: Asn1.AsnType[]) => Asn1.Sequence;
  readonly oid: (value: string) => Asn1.ObjectIdentifier;
  readonly tagged: (tagNumber: number, value: Asn1.AsnType) => Asn1.AsnType;
} {
  return {
    seq: (...value) => new asn1.Sequence({ value }),
    oid: (value) => new asn1.ObjectIdentifier({ value }),
    tagged: (tagNumber, value) =>
      new asn1.Constructed({ idBlock: { tagClass: 3, tagNumber }, value: [value] }),
  };
}

export function nameOf(
  name: { readonly commonName?: string; readonly organization?: string } | Uint8Array,
  asn1: typeof Asn1,
): Asn1.AsnType {
  if (name instanceof Uint8Array) return asn1.fromBER(own(name)).result;
  const { organization, commonName } = name;
  const { seq, oid } = writers(asn1);
  const part = (id: string, value: string | undefined): Asn1.Set[] =>
    value === undefined
      ? []
      : [new asn1.Set({ value: [seq(oid(id), new asn1.Utf8String({ value }))] })];
  return seq(...part("2.5.4.10", organization), ...part("2.5.4.3", commonName));
}

/** RFC 5280 §4.1.2.5: two digits for the year through 2049, and no fraction of a second. */
export function timeOf(date: Date, asn1: typeof Asn1): Asn1.AsnType {
  const valueDate = new Date(date.getTime() - date.getUTCMilliseconds());
  return valueDate.getUTCFullYear() < 2050
    ? new asn1.UTCTime({ valueDate })
    : new asn1.GeneralizedTime({ valueDate });
}
