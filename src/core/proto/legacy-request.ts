// Recognises v2 requests, which etcd 3.5 and older logged for member names and the cluster version. The
// message no longer exists in the API, so only its identifying fields are read.
import { cursor, longTag, readId64, readText, skipField } from "./wire-read.ts";

const idTag = 8;
const methodTag = 18;
const pathTag = 26;

export interface LegacyRequest {
  readonly id: bigint;
  readonly method: string;
  readonly path: string;
}

/** Returns undefined for other requests, which have no field 2. Throws MalformedError. */
export function legacyRequestOf(bytes: Uint8Array): LegacyRequest | undefined {
  if (bytes[0] !== idTag) return undefined;
  const id = readId64(bytes, 1, bytes.length);
  if (bytes[cursor] !== methodTag) return undefined;
  let [method, path] = ["", ""];
  let at = cursor;
  while (at < bytes.length) {
    const tag = longTag(bytes, at, bytes.length);
    at = cursor;
    if (tag === methodTag) method = readText(bytes, at, bytes.length);
    else if (tag === pathTag) path = readText(bytes, at, bytes.length);
    at = tag === methodTag || tag === pathTag ? cursor : skipField(bytes, at, bytes.length, tag);
  }
  return { id, method, path };
}

/** Whether it is one of the two kinds that a log can hold: member attributes or the cluster version. */
export const isLegacyMetadata = ({ method, path }: LegacyRequest): boolean =>
  method === "PUT" &&
  (path.includes("/members/") ? path.endsWith("/attributes") : path.endsWith("/version"));

/** Formats the request as etcd does. */
export const legacyText = ({ id, method, path }: LegacyRequest): string =>
  `RequestV2{ID:${id} Method:${JSON.stringify(method)} Path:${JSON.stringify(path)}}`;
