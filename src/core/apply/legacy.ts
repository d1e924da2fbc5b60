// Interprets the v2 requests that etcd 3.5 and older write to the log (etcdserver/apply_v2.go).
import { id64FromHex, parseVersion } from "../../base/index.ts";
import { parseConfChangeContext } from "../membership/index.ts";
import {
  type ClusterMemberAttrSetRequest,
  type LegacyRequest,
  makeAttributes,
} from "../proto/index.ts";

export type LegacyChange =
  | { readonly kind: "attributes"; readonly request: ClusterMemberAttrSetRequest }
  | { readonly kind: "version"; readonly version: string }
  /** A client has changed v2 keys. */
  | { readonly kind: "write" }
  /** A quorum read, such as that of `/health`, the expiry of v2 keys, or an unreadable value. */
  | { readonly kind: "none" };

const attributesPath = /^\/0\/members\/([0-9a-f]{1,16})\/attributes$/;

export function legacyChangeOf({ method, path, value }: LegacyRequest): LegacyChange {
  if (method === "QGET" || method === "SYNC") return { kind: "none" };
  if (method !== "PUT") return { kind: "write" };
  if (path === "/0/version") {
    return parseVersion(value) ? { kind: "version", version: value } : { kind: "none" };
  }
  const [, id] = attributesPath.exec(path) ?? [];
  if (id === undefined) return { kind: "write" };
  // The value has the fields of a member's record, without the id.
  const member = parseConfChangeContext(value.replace("{", '{"id":0,'))?.member;
  if (member === undefined) return { kind: "none" };
  const memberAttributes = makeAttributes({
    name: member.name,
    clientUrls: [...member.clientUrls],
  });
  return { kind: "attributes", request: { memberID: id64FromHex(id), memberAttributes } };
}

/** Whether members of etcd 3.5 or older can be part of a cluster of this version. */
export function admitsLegacyMembers(clusterVersion: string | undefined): boolean {
  const { major = 3, minor = 0 } = parseVersion(clusterVersion ?? "") ?? {};
  return major < 3 || (major === 3 && minor < 6);
}
