// Request metadata: header fields under lower-case names, `-bin` values in base64.
import { bytesFromLatin1, quoteBytes } from "../../base/index.ts";
import type { HeaderField } from "../http2/index.ts";

export interface Metadata {
  /** The first value, one character per octet; as sent, so still base64 for `-bin` names. */
  get(name: string): string | undefined;
  getAll(name: string): readonly string[];
  /** The first value of a `-bin` name, decoded. */
  getBinary(name: string): Uint8Array | undefined;
}

// The headers that grpc-go hides from the application (internal/transport/http_util.go).
const hidden = new Set([
  "grpc-message-type",
  "grpc-encoding",
  "grpc-message",
  "grpc-status",
  "grpc-timeout",
  "te",
]);
const isHidden = (name: string): boolean =>
  hidden.has(name) || (name.startsWith(":") && name !== ":authority");

export class FieldMetadata implements Metadata {
  readonly #fields: readonly HeaderField[];

  constructor(fields: readonly HeaderField[]) {
    this.#fields = fields;
  }

  get(name: string): string | undefined {
    for (const field of this.#fields) {
      if (field.name === name && !isHidden(name)) return field.value;
    }
    // grpc-go renames Host when there is no :authority.
    return name === ":authority" ? this.get("host") : undefined;
  }

  getAll(name: string): readonly string[] {
    if (isHidden(name)) return [];
    return this.#fields.filter((field) => field.name === name).map((field) => field.value);
  }

  getBinary(name: string): Uint8Array | undefined {
    const value = this.get(name);
    const bytes = value === undefined ? undefined : decodeBase64(value);
    return typeof bytes === "object" ? bytes : undefined;
  }
}

/** Returns grpc-go's error for a `-bin` field that is not base64. */
export function binaryFault(name: string, value: string): string | undefined {
  const at = name.endsWith("-bin") ? decodeBase64(value) : undefined;
  if (typeof at !== "number") return undefined;
  const what = `malformed binary metadata ${quoted(value)} in header ${quoted(name)}`;
  return `${what}: illegal base64 data at input byte ${at}`;
}

/** Decodes base64, with or without padding. For malformed input, returns the position of the error. */
function decodeBase64(value: string): Uint8Array | number {
  const body = value.length % 4 === 0 ? value.replace(/={1,2}$/, "") : value;
  const bad = body.search(/[^A-Za-z0-9+/]/);
  if (bad >= 0) return bad;
  if (body.length % 4 === 1) return body.length - 1;
  return Buffer.from(body, "base64");
}

/** Quotes like Go's `%q`, given one character per octet, so that our error texts equal grpc-go's. */
export const quoted = (octets: string): string => quoteBytes(bytesFromLatin1(octets));

const utf8 = new TextDecoder();

/** Decodes UTF-8 from a string that has one character per octet. */
export const textOfOctets = (octets: string): string =>
  /^[ -~]*$/.test(octets) ? octets : utf8.decode(bytesFromLatin1(octets));
