// Writes revocation lists, which the product only reads.
import type { KeyObject } from "node:crypto";
import type { CertificateName } from "./certificate.ts";
import { nameOf, signatureAlgorithm, signed, timeOf, writers } from "./der.ts";

/** Revokes serial numbers (RFC 5280 §5.1); DER. */
export async function writeRevocationList(
  list: {
    readonly issuer: CertificateName;
    readonly serialNumbers: readonly bigint[];
    readonly thisUpdate: Date;
    readonly nextUpdate: Date;
  },
  signer: KeyObject,
): Promise<Buffer> {
  const asn1 = await import("asn1js");
  const { seq } = writers(asn1);
  const algorithm = signatureAlgorithm(signer, asn1);
  const revoked = list.serialNumbers.map((serial) =>
    seq(asn1.Integer.fromBigInt(serial), timeOf(list.thisUpdate, asn1)),
  );
  const body = seq(
    new asn1.Integer({ value: 1 }),
    algorithm.identifier,
    nameOf(list.issuer, asn1),
    timeOf(list.thisUpdate, asn1),
    timeOf(list.nextUpdate, asn1),
    ...(revoked.length > 0 ? [seq(...revoked)] : []),
  );
  return signed(body, algorithm, signer, asn1);
}
