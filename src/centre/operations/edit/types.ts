// Decides which type an edited value gets, and which others its text allows.
import {
  type AllowedTypes,
  commonTarget,
  type Environment,
  isTextByAccident,
  possibleTypesOf,
  readAs,
  storedTypeOf,
  type TypedBytes,
  typeForSchema,
  typeOf,
  type ValueType,
  valueTypes,
} from "../../../settings/index.ts";
import {
  keyNameIn,
  type PrefixReader,
  readAllowedTypes,
  readEffective,
  readersOf,
  RelatedNames,
  settingNameOf,
} from "../../applications/index.ts";
import type { Change } from "../../changes/index.ts";
import { unwritable } from "../../permissions/index.ts";
import { isOwnTarget } from "../../ranges/index.ts";
import { readMarks, type StoredMarks } from "../../type-marks/index.ts";
import { textOf } from "../../values/index.ts";
import type { Knowledge } from "../knowledge.ts";

/** A value whose text can have several types. */
export interface TypeChoice {
  readonly key: Uint8Array;
  readonly type: ValueType;
  readonly options: readonly ValueType[];
}

export interface TypedEdit {
  /** The key's change, followed by the changes of its marks. */
  readonly changes: readonly Change[];
  readonly choice?: TypeChoice | undefined;
  /** It is a number only because it consists of digits. */
  readonly isNumberBySpelling?: boolean;
}

/** Without a schema, the type of the earlier value stays if the new text can have it. */
function defaultTypeOf(
  text: string,
  earlier: TypedBytes | undefined,
  allowed: readonly ValueType[],
): ValueType {
  const own = typeForSchema({ text }, allowed);
  if (earlier === undefined || own === "null") return own;
  const old = { text: textOf(earlier.value) ?? "", type: earlier.type };
  const type = typeOf(old);
  const hasSchema = allowed.length < valueTypes.length;
  const wasMeant = old.type !== undefined || !(hasSchema || isTextByAccident(old.text));
  return wasMeant && allowed.includes(type) && possibleTypesOf(text).includes(type) ? type : own;
}

interface Typing extends Knowledge {
  readonly marks: StoredMarks;
  readonly allowedTypes: AllowedTypes;
  readonly reader: PrefixReader;
}

/**
 * A new key follows the value that its readers get now, or else the application's other environments.
 * Undefined if those do not agree on a type.
 */
async function modelOf(
  { known, reader }: Typing,
  key: Uint8Array,
): Promise<TypedBytes | undefined> {
  const readers = readersOf(known.applications, key);
  const { application, prefix } = readers[0]!;
  const { definition } = application;
  const name = settingNameOf(definition, keyNameIn(prefix, key) ?? "");
  const related = reader.narrowed(
    RelatedNames.of(definition, [key.subarray(Buffer.byteLength(prefix))]),
  );
  const valuesIn = async (environments: readonly Environment[]): Promise<TypedBytes[]> => {
    const values: TypedBytes[] = [];
    for (const environment of environments) {
      const setting = (await readEffective(related, definition, environment)).settings.get(name);
      if (setting !== undefined) values.push(setting);
    }
    return values;
  };
  const near = await valuesIn(
    readers.filter((each) => each.application === application).map((each) => each.environment),
  );
  const values = near.length > 0 ? near : await valuesIn(definition.environments);
  return new Set(values.map(storedTypeOf)).size === 1 ? values[0] : undefined;
}

async function typed(typing: Typing, change: Change, picked?: ValueType): Promise<TypedEdit> {
  const { marks, permissions, known } = typing;
  const { key, wanted } = change;
  const current = change.current && {
    ...change.current,
    type: marks.typeOf(key, change.current.value),
  };
  if (wanted === undefined)
    return { changes: [{ ...change, current }, ...marks.changesOf({ key, value: undefined })] };
  // A key with a lease gets no type, because its mark would outlive it.
  const text = wanted.lease === 0n ? textOf(wanted.value) : undefined;
  const allowed = typing.allowedTypes(key, [], text);
  if (text === undefined || allowed === undefined) return { changes: [change] };
  const options = valueTypes.filter((each) => readAs(text, each) !== undefined);
  const chosen = options.find((each) => each === picked);
  // Outside every application, a program that lists the prefix would take a new mark for one of its keys.
  const isSetting = readersOf(known.applications, key).length > 0;
  const isOpen = chosen === undefined && options.length > 1;
  let earlier: TypedBytes | undefined = current;
  if (!isSetting && current?.type === undefined) earlier = undefined;
  else if (current === undefined && isOpen) earlier = await modelOf(typing, key);
  const type = chosen ?? defaultTypeOf(text, earlier, allowed);
  const own = marks.changesOf({ key, value: wanted.value, type });
  // A grant for a single key does not cover its marks, and its holder must still be able to edit it.
  const mayWrite = (each: readonly Change[]): boolean => unwritable(each, permissions).length === 0;
  if (mayWrite([change]) && !mayWrite(own)) return { changes: [change] };
  return {
    changes: [{ ...change, current, wanted: { ...wanted, type } }, ...own],
    // No program gets Quorate's own keys, such as a schema.
    choice: options.length > 1 && !isOwnTarget(key) ? { key, type, options } : undefined,
    isNumberBySpelling:
      isOpen && type === "number" && earlier === undefined && allowed.length === valueTypes.length,
  };
}

/** Returns the function that gives a change of one of these keys its type. */
export async function readTyping(
  knowledge: Knowledge,
  keys: readonly { readonly key: Uint8Array }[],
  reader: PrefixReader,
): Promise<(change: Change, picked?: ValueType) => Promise<TypedEdit>> {
  const { etcd, known, permissions, signal } = knowledge;
  const revision = reader.at;
  const options = { at: revision, permissions, signal };
  const typing: Typing = {
    ...knowledge,
    marks: await readMarks(etcd, keys, { revision, signal }),
    allowedTypes: await readAllowedTypes(etcd, known.applications, commonTarget(keys), options),
    reader,
  };
  return (change, picked) => typed(typing, change, picked);
}
