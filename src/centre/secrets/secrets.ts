// Says which names are secrets. It knows only what every role of an application may read, which are its
// lists and its schemas, so every role gets the same answer. A secret that is stored without being listed
// counts as listed for whoever has found it.
import { latin1FromBytes } from "../../base/index.ts";
import {
  applicationsPrefix,
  type Definition,
  type Environment,
  parseObject,
  pathOf,
  schemaKeyOf,
} from "../../settings/index.ts";
import {
  type Application,
  environmentSchemaKeyOf,
  hasLostMark,
  isDeclaredPlain,
  isOfSecrets,
  isWholeFile,
  type KeyChange,
  type ListedNames,
  parseSchema,
  type Place,
  type Reader,
  readersOf,
  RelatedNames,
  type Schema,
  secretListKeyOf,
  stemNameOf,
  writeOnlyRuleOf,
} from "../applications/index.ts";
import type { WriteOnlyRule } from "./secrecy.ts";
import { parseSecretList, type StoredList } from "./secret-list.ts";

/** The names of the stored secrets, by their prefix. */
export type FoundSecrets = ReadonlyMap<string, readonly string[]>;

interface Declarations {
  readonly definition: Definition;
  readonly schema: Schema | undefined;
  readonly isWriteOnly: WriteOnlyRule;
  /** The schema is so damaged that its secrets cannot be found. */
  readonly isUnknown: boolean;
}

const parsedSchemas = new WeakMap<Uint8Array, Declarations>();

function declarationsOf(definition: Definition, bytes: Uint8Array): Declarations {
  const cached = parsedSchemas.get(bytes);
  if (cached?.definition === definition) return cached;
  const parsed = parseObject(bytes);
  const schema = parseSchema(bytes);
  const isBroken = "problem" in schema;
  const declarations = {
    definition,
    schema: isBroken ? undefined : schema,
    isWriteOnly: writeOnlyRuleOf(definition, bytes),
    isUnknown: "problem" in parsed || hasLostMark(parsed.fields, { isBroken }),
  };
  parsedSchemas.set(bytes, declarations);
  return declarations;
}

/** What is known about one environment. */
interface Facts {
  readonly names: readonly string[];
  readonly listed: ReadonlySet<string>;
  /** Rules out nearly all other names, without working out their spellings. */
  readonly related: RelatedNames;
  /** The application's first. */
  readonly schemas: readonly Declarations[];
  readonly damagedLists: readonly string[];
}

interface Additions {
  readonly found?: FoundSecrets;
  /** A schema that these changes publish counts in addition to the stored one. */
  readonly published?: readonly KeyChange[];
}

const keyNameOf = ({ prefix }: Reader, key: Uint8Array): string =>
  Buffer.from(key).toString().slice(prefix.length);

export class Secrets {
  readonly #applications: readonly Application[];
  readonly #found: FoundSecrets;
  readonly #published: ReadonlyMap<string, Uint8Array | undefined>;
  readonly #facts = new Map<Environment, Facts>();

  constructor(
    applications: readonly Application[],
    { found = new Map(), published = [] }: Additions = {},
  ) {
    this.#applications = applications;
    this.#found = found;
    this.#published = new Map(
      published
        .filter(({ key }) => latin1FromBytes(key).startsWith(applicationsPrefix))
        .map(({ key, wanted }) => [Buffer.from(key).toString(), wanted?.value]),
    );
  }

  with(additions: Additions): Secrets {
    return new Secrets(this.#applications, additions);
  }

  /**
   * A name is a secret in an environment if it is listed there, or if that environment's or the application's
   * schema says `writeOnly`. A list or a whole file that contains a secret is one secret.
   */
  isSecret(reader: Reader, key: Uint8Array, value?: Uint8Array): boolean {
    return this.isListed(reader, key) || this.isDeclared(reader, key, value);
  }

  isListed(reader: Reader, key: Uint8Array): boolean {
    const { listed, related } = this.#factsOf(reader);
    if (listed.size === 0 || !related.has(key.subarray(Buffer.byteLength(reader.prefix))))
      return false;
    return listed.has(stemNameOf(reader.application.definition, keyNameOf(reader, key)));
  }

  isDeclared(reader: Reader, key: Uint8Array, value?: Uint8Array): boolean {
    return this.#factsOf(reader).schemas.some(({ isWriteOnly }) => isWriteOnly(key, value));
  }

  /** The schema that applies says `writeOnly: false`. */
  isDeclaredPlain(reader: Reader, key: Uint8Array): boolean {
    const { definition } = reader.application;
    const schema = this.#factsOf(reader).schemas.at(-1)?.schema;
    const keyName = keyNameOf(reader, key);
    // As in the check, a file's property has its whole name.
    const path = isWholeFile(definition, keyName)
      ? [keyName]
      : pathOf(keyName, definition.separator);
    return schema !== undefined && isDeclaredPlain(schema, definition, path);
  }

  /** The key is stored among the secrets, or its name is a secret in any environment of its application. */
  isSecretAnywhere(key: Uint8Array, value?: Uint8Array): boolean {
    return this.#someEnvironment(
      key,
      (reader) => isOfSecrets(reader) || this.isSecret(reader, key, value),
    );
  }

  /** A damaged list or schema may name the key. So may a schema for a whole file, which is only searched. */
  isUnknown(key: Uint8Array): boolean {
    return this.#someEnvironment(key, (reader) => {
      const { schemas, damagedLists } = this.#factsOf(reader);
      if (damagedLists.length > 0 || schemas.some(({ isUnknown }) => isUnknown)) return true;
      if (schemas.length === 0) return false;
      return (
        isWholeFile(reader.application.definition, keyNameOf(reader, key)) &&
        this.isDeclared(reader, key)
      );
    });
  }

  /** The rule for masking, which the guess adds to. */
  readonly hides: WriteOnlyRule = (key, value) =>
    this.isSecretAnywhere(key, value) || this.isUnknown(key);

  /** The names on the lists that count for an environment of the application. */
  listedIn(application: Application): ListedNames {
    return (environment) => this.#factsOf({ application, environment }).names;
  }

  /** The keys of the environment's lists that cannot be read. */
  damagedListsOf(place: Place): readonly string[] {
    return this.#factsOf(place).damagedLists;
  }

  /** The names that were found in the environment's prefix for secrets, whether or not they are listed. */
  foundIn({ secrets }: Environment): readonly string[] {
    return (secrets === undefined ? undefined : this.#found.get(secrets)) ?? [];
  }

  storedListOf({ application, environment }: Place): StoredList | undefined {
    return application.secretLists.get(secretListKeyOf(application.name, environment.name));
  }

  /** The environments that have the same prefix for secrets, with this one. The lists of all count. */
  sharersOf({ environment: { secrets } }: Place): Place[] {
    if (secrets === undefined) return [];
    return readersOf(this.#applications, Buffer.from(secrets)).filter(
      ({ environment }) => environment.secrets === secrets,
    );
  }

  #someEnvironment(key: Uint8Array, test: (reader: Reader) => boolean): boolean {
    return readersOf(this.#applications, key).some(({ application, prefix }) =>
      application.definition.environments.some((environment) =>
        test({ application, environment, prefix }),
      ),
    );
  }

  #factsOf(place: Place): Facts {
    const { application, environment } = place;
    const known = this.#facts.get(environment);
    if (known !== undefined) return known;
    const { name, definition } = application;
    const lists = this.sharersOf(place).map((sharer) => {
      const stored = this.storedListOf(sharer);
      const key = secretListKeyOf(sharer.application.name, sharer.environment.name);
      return { key, names: stored === undefined ? [] : parseSecretList(stored.bytes) };
    });
    const names = [...lists.flatMap((list) => list.names ?? []), ...this.foundIn(environment)];
    const facts = {
      names,
      listed: new Set(names.map((keyName) => stemNameOf(definition, keyName))),
      related: RelatedNames.of(
        definition,
        names.map((keyName) => Buffer.from(keyName)),
      ),
      schemas: [schemaKeyOf(name), environmentSchemaKeyOf(name, environment.name)]
        .flatMap((key) => [application.schemas.get(key)?.bytes, this.#published.get(key)])
        .flatMap((bytes) => (bytes === undefined ? [] : [declarationsOf(definition, bytes)])),
      damagedLists: lists.filter((list) => list.names === undefined).map(({ key }) => key),
    };
    this.#facts.set(environment, facts);
    return facts;
  }
}
