// In a script, `NAME=$VALUE` is empty if the variable is not set. So a value from a command line needs a word
// of its own to empty a secret, or to turn a number or a list into text.
import { readAs, storedTypeOf, typeNames, typeOf, valueTypes } from "../../settings/index.ts";
import { allowedTypesIn, type EnvironmentEffect, settingNameOf } from "../applications/index.ts";
import { escapeText, textOf } from "../values/index.ts";
import type { Finding } from "./finding.ts";
import type { Intent } from "./intent.ts";
import { choiceFor } from "./overwrites.ts";
import type { Snapshot } from "./snapshot.ts";

export function slipFindings(
  snapshot: Snapshot,
  { proposal, overwrites }: Intent,
  effects: readonly EnvironmentEffect[],
): Finding[] {
  const unseen = proposal.kind === "edit" ? proposal.unseen : undefined;
  const effect = effects.find(({ environment }) => environment === unseen?.environment);
  if (unseen === undefined || effect === undefined) return [];
  const { application, environment } = effect;
  const typed = unseen.typedNames.map((name) => settingNameOf(application.definition, name));
  return effect.altered.flatMap(({ name, before, after }): Finding[] => {
    // What is not written comes from an earlier prefix, after a deletion.
    if (before.state !== "set" || after.state !== "set" || after.modRevision > 0) return [];
    const { key, prefix, keyName } = after;
    const shown = escapeText(keyName);
    const reader = { application, environment, prefix: before.prefix };
    const isEmptied =
      after.value.length === 0 &&
      before.value.length > 0 &&
      snapshot.secrets.isSecret(reader, before.key, before.value);
    if (isEmptied && choiceFor(overwrites, { application, prefix }, keyName) !== "overwrite") {
      const text = `the secret ${shown} would become empty`;
      return [{ kind: "secret-conflict", key, blocks: true, text }];
    }
    const type = storedTypeOf(before) ?? "string";
    const value = textOf(after.value) ?? "";
    const becomesText = typeOf({ text: value }) === "string" && readAs(value, type) === undefined;
    if (!becomesText || type === "null" || typed.includes(name)) return [];
    // A schema's rule decides by itself, and a format without types has none to lose.
    if (allowedTypesIn(snapshot)(key, [])?.length !== valueTypes.length) return [];
    const text = `${shown} is ${typeNames[type]}, and would become text. If that is intended, add --type ${shown}=string`;
    return [{ kind: "retyped", key, blocks: true, text }];
  });
}
