// The grants that each step needs. This only explains a refusal in advance, and etcd enforces the roles.
import { covers, type Permissions, rangeOf } from "../history/index.ts";
import { decisionKeyOf, requestKeyOf } from "../../settings/index.ts";
import { escapeBytes } from "../../values/index.ts";

/** Returns what is missing, such as "readwrite on the prefix _quorate/requests/prod/". Withdrawing is a `request`. */
export function missingGrants(
  step: "request" | "decide" | "reason",
  target: Uint8Array,
  permissions: Permissions | undefined,
): string | undefined {
  if (permissions === undefined) return undefined;
  const missing: string[] = [];
  const need = (access: "read" | "readwrite", prefix: Uint8Array): void => {
    const range = rangeOf({ prefix });
    const isGranted =
      covers(permissions.readable, range) &&
      (access === "read" || covers(permissions.writable, range));
    if (!isGranted) missing.push(`${access} on the prefix ${escapeBytes(prefix) || '""'}`);
  };
  if (step !== "reason") {
    need("read", target);
    need("readwrite", requestKeyOf(target));
  }
  if (step !== "request") need("readwrite", decisionKeyOf(target));
  return missing.length === 0 ? undefined : missing.join(" and ");
}
