// A request and its decision have the same ID, which follows the prefix in their keys. It is the target
// and a unique ending, as in `prod/db/20270102-163000-1f2e3d4c`. The target is taken from the key and never
// from the value, because etcd's roles limit only the keys that somebody may write.
import { concatBytes, latin1FromBytes } from "../base/index.ts";

/** Quorate's own keys, such as requests and reports, begin with this. */
export const ownPrefix = "_quorate/";
export const requestsPrefix = "_quorate/requests/";
export const decisionsPrefix = "_quorate/decisions/";

type Keys = readonly { readonly key: Uint8Array }[];

export const requestKeyOf = (id: Uint8Array): Uint8Array =>
  concatBytes([Buffer.from(requestsPrefix), id]);
export const decisionKeyOf = (id: Uint8Array): Uint8Array =>
  concatBytes([Buffer.from(decisionsPrefix), id]);

const lengthTo = (bytes: Uint8Array, separators: string): number =>
  bytes.findLastIndex((byte) => separators.includes(String.fromCharCode(byte))) + 1;

/** Returns the deepest folder that contains all keys. Without a common slash, a dot or colon ends it. */
export function commonTarget(keys: Keys): Uint8Array {
  let common = keys[0]?.key ?? new Uint8Array();
  for (const { key } of keys) {
    const differsAt = common.findIndex((byte, at) => byte !== key[at]);
    if (differsAt >= 0) common = common.subarray(0, differsAt);
  }
  return common.subarray(0, lengthTo(common, "/") || lengthTo(common, ".:"));
}

export function targetOf(id: Uint8Array): Uint8Array {
  const length = lengthTo(id, "/.:");
  // A grant on `_quorate/requests/prod` allows the ID `prod1`, which must not have all keys as its target.
  if (length === 0 && !/^\d{8}-/.test(latin1FromBytes(id))) return id;
  return id.subarray(0, length);
}

/** The IDs of one target sort by their time, so that old ones can be deleted as a range. */
export function newId(keys: Keys, { time, uuid }: { time: string; uuid: string }): Uint8Array {
  const digits = time.replaceAll(/\D/g, "");
  const ending = `${digits.slice(0, 8)}-${digits.slice(8, 14)}-${uuid.slice(0, 8)}`;
  return concatBytes([commonTarget(keys), Buffer.from(ending)]);
}
