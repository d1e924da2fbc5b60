// Reads the common name of a certificate's subject from its DER (RFC 5280 §4.1), as Go's crypto/x509 does.
// Node's text form of a subject is ambiguous for multi-valued and unusual names.
import { type DerValue, firstIn, partsOf, tags } from "./der.ts";

/** The encoding of each string type that a name may have (RFC 5280 §4.1.2.4), by tag. */
const encodings: ReadonlyMap<number, string> = new Map([
  [0x0c, "utf-8"],
  [0x12, "latin1"],
  [0x13, "latin1"],
  // T.61 is read as Latin-1 by nearly everybody.
  [0x14, "latin1"],
  [0x16, "latin1"],
  [0x1e, "utf-16be"],
]);
/** 2.5.4.3 (RFC 4519 §2.3). */
const commonNameId = Uint8Array.of(0x55, 0x04, 0x03);

/** The last common name of the subject, which is the one that counts in Go; empty when it has none. */
export function commonNameIn(certificate: Uint8Array): string {
  const [body] = partsOf(firstIn(certificate));
  const fields = partsOf(body);
  // Version, when given, comes before serial number, algorithm, issuer and validity.
  const subject = fields[fields[0]?.tag === tags.context ? 5 : 4];
  let name = "";
  for (const set of partsOf(subject)) {
    for (const attribute of partsOf(set)) {
      const [id, value] = partsOf(attribute);
      if (value !== undefined && isCommonName(id)) name = textOf(value);
    }
  }
  return name;
}

const isCommonName = (id: DerValue | undefined): boolean =>
  id?.bytes.length === commonNameId.length &&
  commonNameId.every((octet, at) => id.bytes[at] === octet);

const textOf = ({ tag: kind, bytes }: DerValue): string => {
  const encoding = encodings.get(kind);
  if (encoding === undefined) return "";
  if (encoding === "latin1") return Buffer.from(bytes).toString("latin1");
  return new TextDecoder(encoding, { ignoreBOM: true }).decode(bytes);
};
