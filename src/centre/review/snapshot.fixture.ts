// Snapshots and intents that are made in memory, for the tests of `decide`.
import {
  definitionKeyOf,
  type Definition,
  encodeDefinition,
  parseDefinition,
} from "../../settings/index.ts";
import {
  type Application,
  environmentSchemaKeyOf,
  layerPrefixesOf,
  parseSchema,
  placesOf,
  type PrefixContent,
  secretListKeyOf,
  type StoredSchema,
} from "../applications/index.ts";
import type { Change } from "../changes/index.ts";
import type { Permissions } from "../permissions/index.ts";
import { rangeOf, unionOf } from "../ranges/index.ts";
import { Secrets } from "../secrets/index.ts";
import { StoredMarks } from "../type-marks/index.ts";
import type { Files, Intent, Proposal } from "./intent.ts";
import type { Snapshot } from "./snapshot.ts";

export type Values = Readonly<Record<string, string>>;

/** An application with the usual prefixes, in which every test changes `prod`. */
export interface World {
  readonly app?: string;
  readonly fields?: Partial<Definition>;
  readonly shared?: Values;
  readonly settings?: Values;
  /** They are stored and listed. */
  readonly secrets?: Values;
  /** These are listed without being stored. */
  readonly listed?: readonly string[];
  readonly listedInStaging?: readonly string[];
  readonly schema?: object;
  /** A second application reads the shared prefix. */
  readonly hasNeighbour?: boolean;
  readonly role?: "developer" | "releaser";
  /** The record of `apply`. */
  readonly record?: Uint8Array | undefined;
  /** By key. The others have revision 1. */
  readonly revisions?: Readonly<Record<string, number>>;
}

const bytes = (text: string): Uint8Array => Buffer.from(text);
const documentOf = (value: object) => ({ bytes: bytes(JSON.stringify(value)), modRevision: 1 });
const ownPrefixIn = ({ app = "shop" }: World): string => `${app}/prod/`;

function applicationOf(
  name: string,
  shared: string,
  fields: Partial<Definition> = {},
): Application {
  const environments = ["staging", "prod"].map((env) => ({
    name: env,
    prefixes: [shared, `${name}/${env}/`],
    optional: [shared, `${name}/${env}/`],
    secrets: `secrets/${name}/${env}/`,
  }));
  const encoded = encodeDefinition({ environments, ...fields });
  const definition = parseDefinition(encoded);
  if ("problem" in definition) throw new Error(`${definitionKeyOf(name)}: ${definition.problem}`);
  return {
    name,
    bytes: encoded,
    definition,
    modRevision: 1,
    schemas: new Map(),
    secretLists: new Map(),
  };
}

const contentOf = (prefix: string, values: Values = {}, { revisions }: World = {}): PrefixContent =>
  Object.entries(values)
    .map(([name, value]) => ({
      key: bytes(prefix + name),
      name: bytes(name),
      value: bytes(value),
      modRevision: revisions?.[prefix + name] ?? 1,
      lease: 0n,
    }))
    .sort((a, b) => Buffer.compare(a.key, b.key));

function schemaOf({ schema }: World): StoredSchema {
  const parsed = schema && parseSchema(bytes(JSON.stringify(schema)));
  return parsed === undefined || "problem" in parsed
    ? { state: "absent" }
    : { state: "fine", schema: parsed, modRevision: 1 };
}

export function snapshotOf(world: World): Snapshot {
  const { app = "shop", role = "releaser" } = world;
  const shared = `${app}/shared/`;
  const schemaKey = environmentSchemaKeyOf(app, "prod");
  const names = [...Object.keys(world.secrets ?? {}), ...(world.listed ?? [])];
  const application = {
    ...applicationOf(app, shared, world.fields),
    schemas: new Map([[schemaKey, documentOf(world.schema ?? {})]]),
    secretLists: new Map([
      [secretListKeyOf(app, "prod"), documentOf({ version: 1, names })],
      [
        secretListKeyOf(app, "staging"),
        documentOf({ version: 1, names: world.listedInStaging ?? [] }),
      ],
    ]),
  };
  const applications = world.hasNeighbour
    ? [application, applicationOf("blog", shared)]
    : [application];
  const places = placesOf(applications);
  const prod = application.definition.environments[1]!;
  const contents = new Map(
    places
      .flatMap(({ environment }) => layerPrefixesOf(environment))
      .map((prefix) => [prefix, contentOf(prefix)]),
  );
  contents.set(shared, contentOf(shared, world.shared));
  contents.set(ownPrefixIn(world), contentOf(ownPrefixIn(world), world.settings, world));
  contents.set(
    prod.secrets!,
    role === "releaser" ? contentOf(prod.secrets!, world.secrets, world) : "denied",
  );
  const all = unionOf([rangeOf({ prefix: "" })]);
  const permissions: Permissions = {
    kind: "limited",
    readable: all,
    writable: role === "releaser" ? all : [],
  };
  return {
    known: { applications, invalid: [], isComplete: true, whyUnknown: undefined },
    places,
    contents,
    schemas: new Map(
      places.map(({ environment }) => {
        const schema = { key: schemaKey, stored: schemaOf(environment === prod ? world : {}) };
        return [environment, { before: schema, after: schema }];
      }),
    ),
    permissions,
    secrets: new Secrets(applications),
    marks: new StoredMarks([]),
    machines: { groups: [], unknown: [], doubts: [] },
    applied: world.record && { bytes: world.record, modRevision: 1 },
  };
}

export interface Asked {
  readonly kind: "files" | "edit" | "import" | "requested" | "restore";
  readonly values: Values;
  /** The name of the file that has the values. */
  readonly file?: string;
  /** The values of `./base.yaml`, which that file overrides. */
  readonly base?: Values | undefined;
  /** The file has no values, and does not say so with `{}`. */
  readonly isEmpty?: boolean;
  readonly areSecrets?: boolean;
  readonly secret?: readonly string[];
  readonly notSecret?: readonly string[];
  readonly overwrite?: readonly string[];
  readonly exclude?: readonly string[];
  readonly prunes?: boolean;
  readonly isRequest?: boolean;
}

function filesOf(world: World, { known }: Snapshot, asked: Asked): Files {
  const { values, base, file = "./prod.yaml", prunes = false, areSecrets = false } = asked;
  const prefix = ownPrefixIn(world);
  const sourceOf = (name: string, own: Values) => {
    const keys = Object.entries(own).map(([keyName, text]) => ({
      key: bytes(prefix + keyName),
      value: bytes(text),
      file: name,
    }));
    if (keys.length > 0) return { name, keys, content: "settings" as const };
    return { name, keys, content: asked.isEmpty ? ("empty" as const) : ("none" as const) };
  };
  const sources = [...(base ? [sourceOf("./base.yaml", base)] : []), sourceOf(file, values)];
  const all = sources.flatMap(({ keys }) => keys);
  const keys = [...new Map(all.map((each) => [each.key.toString(), each])).values()];
  const application = known.applications[0]!;
  const environment = application.definition.environments[1];
  const place = { application, environment, prefix };
  return { ...place, keys, sources, prunes, areSecrets, isCheck: false, knowsAllReaders: true };
}

function proposalOf(world: World, snapshot: Snapshot, asked: Asked): Proposal {
  const { kind, values } = asked;
  if (kind === "files") return { kind, files: filesOf(world, snapshot, asked), changes: [] };
  const given = Object.entries(values).map(([name, text]) => ({
    name,
    key: bytes(ownPrefixIn(world) + name),
    value: bytes(text),
  }));
  const changes = given.map(({ name, key, value }): Change => {
    const stored = world.settings?.[name];
    const current =
      stored === undefined ? undefined : { value: bytes(stored), lease: 0n, modRevision: 1 };
    return { key, current, wanted: { value, lease: 0n } };
  });
  return { kind, changes };
}

export function intentOf(world: World, snapshot: Snapshot, asked: Asked): Intent {
  const { secret = [], notSecret = [], overwrite = [], exclude = [], isRequest = false } = asked;
  return {
    proposal: proposalOf(world, snapshot, asked),
    isRequest,
    answers(keyName) {
      if (secret.includes(keyName)) return "secret";
      return notSecret.includes(keyName) ? "plain" : undefined;
    },
    overwrites: { overwrite, exclude },
    isOneTransaction: true,
    targets: [],
    requiresSchema: false,
  };
}
