// The environments into whose own prefix a change writes.
import { hasPrefix } from "../../base/index.ts";
import { type Definition, settingKeysOf } from "../../settings/index.ts";
import { textOf } from "../../values/index.ts";
import {
  type Application,
  type EffectiveSettings,
  ownPrefixOf,
  type PrefixReader,
  readEffective,
} from "../applications/index.ts";

export interface WrittenEnvironment {
  readonly application: string;
  readonly definition: Definition;
  readonly before: EffectiveSettings;
  /** The keys, without their prefix, that any environment stores as secrets, as far as the user may read them. */
  readonly secretKeyNames: readonly string[];
}

export async function readSecretKeyNames(
  reader: PrefixReader,
  { environments }: Definition,
): Promise<string[]> {
  const contents = await reader.read(environments.flatMap(({ secrets }) => secrets ?? []));
  return contents
    .flatMap((content) => (typeof content === "string" ? [] : settingKeysOf(content)))
    .flatMap(({ name }) => textOf(name) ?? []);
}

/** Returns the key without the prefix, or undefined if it is not a setting there. */
export function keyNameIn(prefix: string, key: Uint8Array): string | undefined {
  const start = Buffer.from(prefix);
  return hasPrefix(key, start) ? textOf(key.subarray(start.length)) || undefined : undefined;
}

/** A prefix with which several environments end is nobody's own. */
function ownersOf(applications: readonly Application[], keys: readonly { key: Uint8Array }[]) {
  const texts = keys.map(({ key }) => Buffer.from(key).toString());
  const all = applications.flatMap(({ name, definition }) =>
    definition.environments
      .map((environment) => ({
        application: name,
        definition,
        environment,
        prefix: ownPrefixOf(environment),
      }))
      .filter(({ prefix }) => texts.some((text) => text.startsWith(prefix))),
  );
  return all.filter((one) => all.every((other) => other === one || other.prefix !== one.prefix));
}

export async function readWrittenEnvironments(
  reader: PrefixReader,
  applications: readonly Application[],
  keys: readonly { key: Uint8Array }[],
): Promise<WrittenEnvironment[]> {
  const written: WrittenEnvironment[] = [];
  for (const { application, definition, environment } of ownersOf(applications, keys)) {
    const before = await readEffective(reader, definition, environment);
    const secretKeyNames = await readSecretKeyNames(reader, definition);
    written.push({ application, definition, before, secretKeyNames });
  }
  return written;
}
