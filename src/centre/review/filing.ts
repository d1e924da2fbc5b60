// Where a change's request or decision is filed.
import { applicationsPrefix, commonTarget } from "../../settings/index.ts";
import { environmentSchemaKeyOf, ownPrefixOf, placesOf, readersOf } from "../applications/index.ts";
import { missingGrants } from "../requests/index.ts";
import type { ReviewContext } from "./context.ts";

/**
 * Returns the target: the own prefix of the environment to which all keys belong, or else their deepest
 * folder. A user whose roles cover only that folder files the change there. A change that is about a whole
 * `prefix` is filed there, whichever of its keys it has.
 */
export function filingOf(
  { known, permissions }: Pick<ReviewContext, "known" | "permissions">,
  keys: readonly { readonly key: Uint8Array }[],
  step: "request" | "reason",
  prefix?: Uint8Array,
): Uint8Array {
  const subjects = prefix === undefined ? keys : [...keys, { key: prefix }];
  const texts = subjects.map(({ key }) => Buffer.from(key).toString());
  const isSchema = (text: string): boolean => text.startsWith(applicationsPrefix);
  const setting = texts.find((text) => !isSchema(text));
  const places =
    setting === undefined
      ? placesOf(known.applications)
      : readersOf(known.applications, Buffer.from(setting));
  const targets = places.flatMap(({ application, environment }) => {
    const own = ownPrefixOf(environment);
    const schemaKey = environmentSchemaKeyOf(application.name, environment.name);
    const belongs = (text: string): boolean =>
      text === schemaKey || text.startsWith(own) || text.startsWith(environment.secrets ?? own);
    return texts.every(belongs) ? [commonTarget([{ key: Buffer.from(own) }])] : [];
  });
  const candidates = [
    ...targets.toSorted((a, b) => b.length - a.length),
    commonTarget(subjects),
    ...(keys.length > 0 ? [commonTarget(keys)] : []),
  ];
  const isGranted = (target: Uint8Array): boolean =>
    missingGrants(step, target, permissions) === undefined;
  return candidates.find(isGranted) ?? candidates[0]!;
}
