// Recognises v2 requests, which etcd 3.5 and older logged for member names and the cluster version. The
// message no longer exists in the API, so only its identifying fields are read.
import { varintEnd } from "../../base/index.ts";
import { longTag, readId64, skipField, textAt } from "./wire-read.ts";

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
  let at = varintEnd(bytes, 1);
  if (bytes[at] !== methodTag) return undefined;
  let [method, path] = ["", ""];
  while (at < bytes.length) {
    const tag = longTag(bytes, at, bytes.length);
    const start = varintEnd(bytes, at);
    at = skipField(bytes, start, bytes.length, tag);
    if (tag === methodTag) method = textAt(bytes, start, at);
    else if (tag === pathTag) path = textAt(bytes, start, at);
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
