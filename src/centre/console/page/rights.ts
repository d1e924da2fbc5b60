// Decides which buttons a user is offered. This is only a convenience, because etcd checks every
// call.
import { computed } from "@preact/signals";
import type { ActionName, Selection } from "../server/index.ts";
import { identity, isReadOnly } from "./identity.ts";

/**
 * Undefined if authentication is off or the user's roles are not known. Everything is offered then.
 */
const rights = computed(() => identity.value?.rights);

export const readsEverything = computed(() => identity.value?.readsEverything ?? true);

export const isRoot = (): boolean => rights.value?.isRoot ?? true;

const writable = (): readonly Selection[] => rights.value?.writable ?? [{ prefix: "" }];
const nameOf = (selection: Selection): string =>
  "key" in selection ? selection.key : selection.prefix;

function covers(outer: Selection, inner: Selection): boolean {
  if ("key" in outer) return "key" in inner && inner.key === outer.key;
  // A binary key may escape its prefix differently, so that cannot be checked here.
  return nameOf(inner).startsWith(outer.prefix) || nameOf(inner).includes(String.raw`\x`);
}

export const mayWrite = (selection: Selection): boolean =>
  !isReadOnly.value && writable().some((grant) => covers(grant, selection));

export const mayWriteSome = (selection: Selection): boolean =>
  mayWrite(selection) || writable().some((grant) => covers(selection, grant));

/** A grant on a schema lies below the same prefix, but is not enough. */
export const mayWriteSomeDefinition = (): boolean =>
  mayWrite({ prefix: "_quorate/applications/" }) ||
  writable().some((grant) => {
    const name = /^_quorate\/applications\/([^/]+)/.exec(nameOf(grant))?.[1];
    return name !== undefined && mayWrite({ key: `_quorate/applications/${name}/definition` });
  });

/** The prefix that a request for this key needs a grant on. It repeats `commonTarget` of `settings`, which needs Node. */
function requestsPrefixFor(key: string): string {
  const target = /^.*\//s.exec(key) ?? /^.*[.:]/s.exec(key);
  return `_quorate/requests/${target?.[0] ?? ""}`;
}

export const mayWriteOrRequest = (key: string): boolean =>
  mayWrite({ key }) || mayWrite({ prefix: requestsPrefixFor(key) });

/** `keys` are keys that the action is known to write. */
export function isOffered(action: ActionName, args: object, keys: readonly string[] = []): boolean {
  if (isReadOnly.value) return false;
  if ((action === "put" || action === "remove") && keys.some(mayWriteOrRequest)) return true;
  // If only some of the keys are writable, the dialog names the others.
  if (keys.length > 0 && !keys.some((key) => mayWrite({ key }))) return false;
  const selection = "selection" in args ? (args.selection as Selection) : { prefix: "" };
  if (action === "copy") return writable().length > 0;
  return mayWriteSome(selection) && rights.value?.deniedActions.includes(action) !== true;
}
