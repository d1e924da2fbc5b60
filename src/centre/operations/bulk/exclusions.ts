// Checks the keys that a user wants to leave out.
import { type Etcd, isPermissionDenied } from "../../../client/index.ts";
import type { KeyPlan } from "../../changes/index.ts";
import { contains, rangeOf } from "../../ranges/index.ts";
import { escapeBytes } from "../../values/index.ts";

export type Exclusion = Uint8Array | { readonly prefix: Uint8Array };

/** An exclusion may also be a setting's name below one of these prefixes. They are hidden with their definition. */
export type NamePrefixes = readonly string[] | "may-be-hidden";

async function namesKey(etcd: Etcd, plan: KeyPlan, forms: readonly Exclusion[]): Promise<boolean> {
  for (const range of forms.map((each) => rangeOf(each))) {
    if (plan.leftOut.some(({ key }) => contains(range, key))) return true;
    try {
      if ((await etcd.count(range)) > 0) return true;
    } catch (error) {
      if (!isPermissionDenied(error)) throw error;
    }
  }
  return false;
}

function below(prefix: string, exclusion: Exclusion): Exclusion {
  const joined = (name: Uint8Array): Uint8Array => Buffer.concat([Buffer.from(prefix), name]);
  return "prefix" in exclusion ? { prefix: joined(exclusion.prefix) } : joined(exclusion);
}

/**
 * An exclusion that matches no key is an obstacle: it is probably a typo, and the intended key would be
 * overwritten. A prefix may be empty for a while, so it is one only if it is a part of a key that would change.
 */
export async function checkExclusions(
  etcd: Etcd,
  plan: KeyPlan,
  exclusions: readonly Exclusion[],
  namePrefixes: NamePrefixes = [],
): Promise<{ warnings: string[]; obstacle?: { reason: string; remedy: "fixExclusion" } }> {
  const warnings: string[] = [];
  const prefixes = namePrefixes === "may-be-hidden" ? [] : namePrefixes;
  const doubt =
    namePrefixes === "may-be-hidden"
      ? ". A setting's name works only for an application that you may read"
      : "";
  for (const exclusion of plan.changes.length === 0 ? [] : exclusions) {
    const forms = [exclusion, ...prefixes.map((prefix) => below(prefix, exclusion))];
    if (await namesKey(etcd, plan, forms)) continue;
    const isPrefix = "prefix" in exclusion;
    const part = Buffer.from(isPrefix ? exclusion.prefix : exclusion);
    const similar = plan.changes.find(({ key }) => Buffer.from(key).includes(part));
    const text = `--exclude ${escapeBytes(part)}${isPrefix ? "*" : ""} does not match any key`;
    const reason = similar ? `${text}. It does not cover ${escapeBytes(similar.key)}` : text;
    if (!isPrefix || similar !== undefined)
      return { warnings, obstacle: { reason: reason + doubt, remedy: "fixExclusion" } };
    warnings.push(text + doubt);
  }
  return { warnings };
}
