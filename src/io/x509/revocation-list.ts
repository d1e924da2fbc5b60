// Reads a CertificateList in DER (RFC 5280 §5.1). As in etcd, its signature, issuer and dates do not count.
import { firstIn, partsOf, serialOf, tags, valuesIn } from "./der.ts";

/** Returns the revoked serial numbers, or undefined if the list is malformed. */
export function revokedSerials(der: Uint8Array): ReadonlySet<string> | undefined {
  try {
    const fields = partsOf(partsOf(firstIn(der))[0]);
    // The version, when given, comes before the algorithm, the issuer and thisUpdate.
    const [, , thisUpdate, ...rest] = fields.slice(fields[0]?.tag === tags.integer ? 1 : 0);
    if (thisUpdate?.tag !== tags.utcTime && thisUpdate?.tag !== tags.generalizedTime)
      return undefined;
    const list = rest.find(({ tag }) => tag === tags.sequence);
    const serials = new Set<string>();
    for (const entry of list === undefined ? [] : valuesIn(list.bytes)) {
      const serial = firstIn(entry.bytes);
      if (serial?.tag !== tags.integer) return undefined;
      serials.add(serialOf(serial));
    }
    return serials;
  } catch {
    return undefined;
  }
}
