// Edits the settings of one environment by their names, in any spelling.
import { latin1FromBytes, OperationError } from "../../../base/index.ts";
import { type EnvironmentName, settingKeysOf, type ValueType } from "../../../settings/index.ts";
import {
  type EffectiveSettings,
  type PrefixReader,
  readEffective,
  RelatedNames,
  settingNameOf,
  stemNameOf,
} from "../../applications/index.ts";
import { unreadError } from "../../environments/index.ts";
import { openReader } from "../../review/index.ts";
import { escapeBytes, escapeText, textOf } from "../../values/index.ts";
import type { Centre } from "../centre.ts";
import { type EnvironmentParts, readEnvironment } from "../environment.ts";
import type { Choices } from "../reviewed-change.ts";
import { checkType, editKeys, type EditPlan } from "./edit-keys.ts";
import type { KeyEdit } from "./key-edit.ts";

interface Setting extends Omit<Choices, "at"> {
  readonly environment: EnvironmentName;
  readonly values: readonly { readonly name: string; readonly value: Uint8Array }[];
  /** The types that the user has picked for some of those names. */
  readonly types: readonly { readonly name: string; readonly type: ValueType }[];
  /** The name of a list deletes all of its items. */
  readonly deleted: readonly string[];
}

export interface SetPlan extends EditPlan {
  /** The environment's own prefix. */
  readonly prefix: Uint8Array;
}

interface NamedPlace extends EnvironmentParts {
  /** These two have only the keys that are related to the names. */
  readonly reader: PrefixReader;
  readonly effective: EffectiveSettings;
  /** All spellings of a name give the same result. */
  readonly idOf: (name: string) => string;
}

async function readPlace(centre: Centre, asked: Setting, whole: PrefixReader): Promise<NamedPlace> {
  const parts = await readEnvironment(centre, asked.environment);
  const { definition } = parts.application;
  const names = [...asked.values.map(({ name }) => name), ...asked.deleted];
  const reader = whole.narrowed(
    RelatedNames.of(
      definition,
      names.map((name) => Buffer.from(name)),
    ),
  );
  const effective = await readEffective(reader, definition, parts.declared);
  const unread = effective.unread.find(({ prefix }) => prefix === parts.own);
  if (unread !== undefined) throw unreadError(unread);
  return { ...parts, reader, effective, idOf: (each) => settingNameOf(definition, each) };
}

/** The key that the table's cell would write: a name keeps the spelling that the application already has. */
async function keyOf(place: NamedPlace, name: string): Promise<Uint8Array> {
  const { application, own, reader, idOf } = place;
  const { definition } = application;
  if (
    place.layers.some((prefix) => name.startsWith(prefix)) &&
    !place.effective.settings.has(idOf(name))
  )
    throw new OperationError(`write ${escapeText(name)} without its prefix`);
  for (const environment of [place.declared, ...definition.environments]) {
    const setting = (await readEffective(reader, definition, environment)).settings.get(idOf(name));
    if (setting === undefined) continue;
    const isOwn = environment === place.declared && !setting.isInherited;
    return isOwn ? setting.key : Buffer.from(own + setting.keyName);
  }
  return Buffer.from(own + name);
}

async function deletionsOf(place: NamedPlace, name: string): Promise<KeyEdit[]> {
  const { application, own, secrets, effective, idOf } = place;
  const isNamed = (keyName: string): boolean =>
    [idOf(keyName), stemNameOf(application.definition, keyName)].includes(idOf(name));
  const keys = (await place.reader.read(secrets === undefined ? [own] : [own, secrets]))
    .flatMap((content) => (typeof content === "string" ? [] : settingKeysOf(content)))
    .filter((stored) => isNamed(textOf(stored.name) ?? ""));
  if (keys.length > 0) return keys.map(({ key }) => ({ key, value: undefined }));
  const inherited = [...effective.settings.values()].find(({ keyName }) => isNamed(keyName));
  const why = inherited
    ? `inherits it from ${escapeText(inherited.prefix)}`
    : `has no such setting${effective.hasUnreadSecrets ? " that you may read" : ""}`;
  throw new OperationError(
    `${escapeText(name)} cannot be deleted, because ${place.name.env} ${why}`,
  );
}

function checkDistinct(ids: readonly (readonly [id: string, shown: string])[]): void {
  const seen = new Set<string>();
  for (const [id, shown] of ids) {
    if (seen.has(id)) throw new OperationError(`${shown} is named twice`);
    seen.add(id);
  }
}

/** @throws OperationError if a name cannot be set or deleted. */
export async function setSettings(centre: Centre, asked: Setting): Promise<SetPlan> {
  const reader = await openReader(await centre.knowledge());
  const place = await readPlace(centre, asked, reader);
  const { idOf, own, secrets = own } = place;
  checkDistinct(asked.values.map(({ name }) => [idOf(name), escapeText(name)]));
  const types = new Map(asked.types.map(({ name, type }) => [idOf(name), type]));
  const stray = asked.types.find(
    (typed) => !asked.values.some(({ name }) => idOf(name) === idOf(typed.name)),
  );
  if (stray !== undefined)
    throw new OperationError(`${escapeText(stray.name)} has a type, but no value`);
  const edits: KeyEdit[] = [];
  const spellings = new Map<string, string>();
  for (const { name, value } of asked.values) {
    const key = await keyOf(place, name);
    const text = Buffer.from(key).toString();
    spellings.set(idOf(name), text.slice((text.startsWith(secrets) ? secrets : own).length));
    edits.push({ key, value, type: types.get(idOf(name)) });
  }
  for (const edit of edits) checkType(edit);
  for (const name of asked.deleted) edits.push(...(await deletionsOf(place, name)));
  checkDistinct(edits.map(({ key }) => [latin1FromBytes(key), escapeBytes(key)]));
  // The review compares the user's answers with the keys.
  const respelled = (names: readonly string[] = []): string[] =>
    names.map((name) => (name.endsWith("*") ? name : (spellings.get(idOf(name)) ?? name)));
  const plan = await editKeys(centre, {
    ...asked,
    edits,
    secret: respelled(asked.secret),
    notSecret: respelled(asked.notSecret),
    reader,
    unseen: { environment: place.declared, typedNames: asked.types.map(({ name }) => name) },
  });
  return { ...plan, prefix: Buffer.from(own) };
}
