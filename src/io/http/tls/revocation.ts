// The list of revoked certificates, as etcd reads it: serial numbers alone count, in DER, read again at
// each handshake (client/pkg/transport/listener_tls.go, checkCRL).
import { errorText } from "../../../base/index.ts";
import type * as Asn1 from "asn1js";
import { readFile } from "./pem-files.ts";

export class RevocationFile {
  readonly #path: string;
  readonly #asn1: typeof Asn1;
  #bytes: Buffer | undefined;
  #serials: ReadonlySet<string> = new Set();

  private constructor(path: string, asn1: typeof Asn1) {
    this.#path = path;
    this.#asn1 = asn1;
  }

  /** Loads the parser, which only listeners with a CRL need. As in etcd, the file may appear later. */
  static async at(path: string): Promise<RevocationFile> {
    return new RevocationFile(path, await import("asn1js"));
  }

  /** Returns an error text if one of these serial numbers (hex) is revoked or the list is unreadable. */
  whyRefused(serialNumbers: readonly string[]): string | undefined {
    try {
      const bytes = readFile(this.#path);
      if (this.#bytes === undefined || !bytes.equals(this.#bytes)) {
        this.#serials = this.#parse(bytes);
        this.#bytes = bytes;
      }
    } catch (error) {
      return errorText(error);
    }
    for (const serial of serialNumbers) {
      const digits = significant(serial);
      if (this.#serials.has(digits)) return `transport: certificate serial ${digits} revoked`;
    }
    return undefined;
  }

  /** Parses a CertificateList (RFC 5280 §5.1). Like etcd, it does not verify the signature. */
  #parse(bytes: Buffer): ReadonlySet<string> {
    const { Integer, Sequence } = this.#asn1;
    const { result, offset } = this.#asn1.fromBER(bytes);
    const [body] = partsOf(result);
    if (offset !== bytes.length || !(body instanceof Sequence)) throw malformed();
    const fields = body.valueBlock.value;
    // Version, when given, comes before the algorithm, the issuer and thisUpdate.
    const first = fields[0] instanceof Integer ? 4 : 3;
    if (fields.length < first) throw malformed();
    // Then come an optional nextUpdate, which is not a sequence, the list, and the extensions.
    const list = fields.slice(first).find((field) => field instanceof Sequence);
    const serials = partsOf(list).map((entry) => {
      const [serial] = partsOf(entry);
      if (!(serial instanceof Integer)) throw malformed();
      return significant(Buffer.from(serial.valueBlock.valueHexView).toString("hex"));
    });
    return new Set(serials);
  }
}

const malformed = (): Error => new Error("x509: malformed crl");

/** Returns the children of a constructed value, and none for a primitive one. */
function partsOf(block: unknown): readonly Asn1.AsnType[] {
  const value = (block as Asn1.Sequence | undefined)?.valueBlock?.value;
  return Array.isArray(value) ? value : [];
}

/** Whole bytes in lower case, without leading zero bytes. */
function significant(hex: string): string {
  const even = hex.length % 2 === 0 ? hex : `0${hex}`;
  return even.toLowerCase().replace(/^(?:00)+/, "");
}
