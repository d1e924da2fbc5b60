// A canary gives an open request to a group of machines before it is approved. There is no second copy of
// the settings: a pointer names the request and its revision, and each machine of the group patches the
// keys that it has read. The approval writes the same patch over the same keys, so production gets what
// the canary got. docs/reference/requests.md describes the pointer's format.
import * as v from "valibot";
import { compareBytes, encodeUtf8, equalBytes, hasPrefix, latin1FromBytes } from "../base/index.ts";
import { keyList } from "../io/text/index.ts";
import { type EnvironmentName, folderOf } from "./application-keys.ts";
import { layerKeysMax, type Source, type StoredKey } from "./layers.ts";
import { hashOfKey, isName, nameRule } from "./status.ts";
import { whyInvalid } from "./request-check.ts";
import {
  bytesField,
  type ChangeRequest,
  type Invalid,
  isUtcTime,
  parseRecord,
  recordFields,
} from "./request.ts";

export const canariesPrefix = "_quorate/canaries/";

/** A machine of the environment needs read on this prefix, and whoever starts a canary readwrite. */
export const canariesPrefixOf = (name: EnvironmentName): string => canariesPrefix + folderOf(name);

/** A slot has one canary at a time. Each environment has one, and so has each group of machines with plain prefixes. */
export const slotOf = (machine: {
  readonly environment?: EnvironmentName | undefined;
  readonly group?: string | undefined;
}): string | undefined =>
  machine.environment === undefined ? machine.group : `${folderOf(machine.environment)}canary`;

export const canaryKeyOf = (slot: string): Uint8Array => encodeUtf8(canariesPrefix + slot);

/** Returns the reason if this is not the name of a group. `option` is what the user has given it to. */
export const whyNotGroup = (group: string, option: string): string | undefined =>
  isName(group)
    ? undefined
    : `${option} needs the name of a group, such as prod/shop/first. ${nameRule}`;

export interface CanaryPointer {
  /** The request's ID. */
  readonly id: Uint8Array;
  /** The modification revision of the request that was reviewed. */
  readonly revision: number;
  /** In the slot of an environment: the names of the machines that get it, or else their group. */
  readonly machines?: readonly string[] | undefined;
  readonly group?: string | undefined;
  /** The name of each process that was running at the start, by its ID. */
  readonly processes?: Readonly<Record<string, string>> | undefined;
  /** The ID of the cluster in which it was started. */
  readonly cluster?: string | undefined;
  /** Who started the canary and when, according to the writer of the key. */
  readonly by?: string | undefined;
  readonly time?: string | undefined;
}

/** Returns true if the pointer in a machine's slot is meant for that machine. */
export function isPicked(
  pointer: Pick<CanaryPointer, "machines" | "group">,
  machine: Parameters<typeof slotOf>[0] & { readonly name: string },
): boolean {
  if (machine.environment === undefined) return true;
  if (pointer.machines !== undefined) return pointer.machines.includes(machine.name);
  return pointer.group !== undefined && pointer.group === machine.group;
}

export const encodePointer = ({ id, ...fields }: CanaryPointer): Uint8Array =>
  encodeUtf8(JSON.stringify({ version: 1, ...bytesField("request", id), ...fields }));

/** Identifies one start of a canary, without its request's ID, which names keys. */
export const nameOfCanary = (pointer: CanaryPointer): string =>
  hashOfKey(encodePointer(pointer)).slice(0, 16);

const pointerShape = v.pipe(
  v.object({
    version: v.literal(1),
    request: v.optional(recordFields.utf8),
    requestBase64: v.optional(recordFields.base64),
    revision: recordFields.revision,
    machines: v.optional(v.array(v.string())),
    group: v.optional(v.string()),
    processes: v.optional(v.record(v.string(), v.string())),
    cluster: v.optional(v.string()),
    by: v.fallback(v.optional(recordFields.text), undefined),
    time: v.fallback(v.optional(v.pipe(v.string(), v.check(isUtcTime))), undefined),
  }),
  v.check(
    ({ request, requestBase64 }) => (request === undefined) !== (requestBase64 === undefined),
    'it needs either a text in "request" or base64 in "requestBase64"',
  ),
  v.transform(({ request, requestBase64, ...fields }): CanaryPointer => ({
    id: (request ?? requestBase64)!,
    ...fields,
  })),
);

export const parsePointer = (bytes: Uint8Array): CanaryPointer | Invalid =>
  parseRecord(bytes, pointerShape);

/** The request that a pointer names, and its keys, at one revision. */
interface CanaryFacts {
  /** The cluster's ID. It is needed only if the pointer has one. */
  readonly cluster: string | undefined;
  readonly revision: number;
  readonly request: ChangeRequest | Invalid;
  /** The state of each key of the request, in order. It is not used if `whyInvalid` has a reason. */
  readonly current: readonly (
    | { readonly modRevision: number; readonly lease: bigint }
    | undefined
  )[];
}

export type Patch = ChangeRequest["changes"];
/** A change without a value deletes its key. */
export type KeyChanges = readonly {
  readonly key: Uint8Array;
  readonly value?: Uint8Array | undefined;
}[];

export type CanaryStatus =
  | { readonly kind: "active"; readonly patch: Patch }
  | { readonly kind: "suspended" | "invalid"; readonly reason: string };

/** Decides whether machines get the request. The machines and the console both ask this function. */
export function canaryStatusOf(pointer: CanaryPointer, facts: CanaryFacts): CanaryStatus {
  const { request, current } = facts;
  if (pointer.cluster !== undefined && pointer.cluster !== facts.cluster)
    return { kind: "suspended", reason: "the cluster was restored or copied after the start" };
  if (facts.revision !== pointer.revision)
    return { kind: "suspended", reason: "the request was edited after the start" };
  const invalid = whyInvalid(pointer.id, request);
  if ("problem" in request || invalid !== undefined)
    return { kind: "invalid", reason: `the request is not valid: ${invalid}` };
  const { changes } = request;
  const changed = changes.filter(
    ({ replaces }, at) => replaces !== (current[at]?.modRevision ?? 0),
  );
  if (changed.length > 0)
    return { kind: "suspended", reason: `${keyList(changed)} changed after the request was made` };
  const leased = changes.filter((_, at) => (current[at]?.lease ?? 0n) !== 0n);
  if (leased.length > 0)
    return { kind: "invalid", reason: `the request changes keys with a lease: ${keyList(leased)}` };
  return { kind: "active", patch: changes };
}

/** Returns the keys that this source would have after the approval, in the order of a read. */
export function patchedKeys(
  source: Source,
  keys: readonly StoredKey[],
  patch: KeyChanges,
): StoredKey[] {
  // A read ends just beyond the limit, so a deletion must not make its keys look complete.
  if (keys.length > layerKeysMax) return [...keys];
  const start = encodeUtf8(source.key);
  const changes = patch.filter(({ key }) =>
    source.kind === "prefix" ? hasPrefix(key, start) : equalBytes(key, start),
  );
  const changed = new Set(changes.map(({ key }) => latin1FromBytes(key)));
  const kept = keys.filter(({ key }) => !changed.has(latin1FromBytes(key)));
  const written = changes.flatMap(({ key, value }) =>
    value === undefined ? [] : [{ key, name: key.subarray(start.length), value }],
  );
  return [...kept, ...written].sort((a, b) => compareBytes(a.key, b.key));
}
