// Recognises v2 requests, which etcd 3.5 and older logged for member names, the cluster version and v2
// clients. The message is not in the API of 3.7, so only the fields that we need are read.
import { varintEnd } from "../../base/index.ts";
import { longTag, readId64, skipField, textAt } from "./wire-read.ts";

const idTag = 8;
const methodTag = 18;
const pathTag = 26;
const valueTag = 34;

export interface LegacyRequest {
  readonly id: bigint;
  readonly method: string;
  readonly path: string;
  /** Left empty for a v2 client's key, because its value may not be UTF-8. */
  readonly value: string;
}

/** Returns undefined for other requests, which have no field 2. Throws MalformedError. */
export function legacyRequestOf(bytes: Uint8Array): LegacyRequest | undefined {
  if (bytes[0] !== idTag) return undefined;
  const id = readId64(bytes, 1, bytes.length);
  let at = varintEnd(bytes, 1);
  if (bytes[at] !== methodTag) return undefined;
  let [method, path, value] = ["", "", ""];
  while (at < bytes.length) {
    const tag = longTag(bytes, at, bytes.length);
    const start = varintEnd(bytes, at);
    at = skipField(bytes, start, bytes.length, tag);
    if (tag === methodTag) method = textAt(bytes, start, at);
    else if (tag === pathTag) path = textAt(bytes, start, at);
    else if (tag === valueTag && path.startsWith("/0/")) value = textAt(bytes, start, at);
  }
  return { id, method, path, value };
}

/** Formats the request as etcd does. */
export const legacyText = ({ id, method, path }: LegacyRequest): string =>
  `RequestV2{ID:${id} Method:${JSON.stringify(method)} Path:${JSON.stringify(path)}}`;
