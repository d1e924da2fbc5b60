// What a scenario consists of. It is plain data, so a failure can be printed, and pasted into a test.
// Leaving out an optional field or an item of a list always gives a simpler step. Shrinking relies on that.

export const users = [
  "root",
  "releaser",
  "developer",
  "auditor",
  "sharer",
  "outsider",
  "machine",
] as const;
export type User = (typeof users)[number];
export type Login = "password" | "certificate" | "token";
export type Role = "viewer" | "developer" | "releaser" | "machine";

/** A value as JSON text, which has its type and its spelling: `5`, `"5"` or `1.10`. */
export type Value = string;

/** A name that ends in `[]` is a list with one key for each item, such as `nodes[0]`. */
export type Settings = Readonly<Record<string, Value>>;

/** What a user says about names, as with the flags of the same names. */
export interface Answers {
  readonly secret?: readonly string[];
  readonly notSecret?: readonly string[];
  readonly overwrite?: readonly string[];
}

export interface Apply extends Answers {
  readonly kind: "apply";
  readonly env: string;
  readonly file: Settings;
  /** The file is that of a second pipeline. */
  readonly isOther?: true;
  readonly exclude?: readonly string[];
  readonly prune?: true;
  readonly schema?: keyof typeof schemas;
}

/** Its values are no lists of keys, and each gets its type by name. */
export interface SetValues extends Answers {
  readonly kind: "set";
  readonly env: string;
  readonly values: Settings;
  readonly deleted?: readonly string[];
}

export interface Import extends Answers {
  readonly kind: "import";
  readonly prefix: string;
  readonly file: Settings;
  /** A driver gives a name as its whole key, and a pattern such as `db/*` as it is. */
  readonly exclude?: readonly string[];
}

export interface Promote extends Answers {
  readonly kind: "promote";
  readonly from: string;
  readonly to: string;
  readonly names: readonly string[];
  readonly all?: true;
  readonly delete?: true;
}

/** What a machine does with a canary. Without an answer, the canary is not confirmed. */
export type CanaryAnswer = "takes" | "refuses";

/** `back` counts from the newest open request or change, which is the default. */
export type Operation =
  | Apply
  | SetValues
  | Import
  | Promote
  | ({ readonly kind: "approve"; readonly back?: number } & Answers)
  | { readonly kind: "reject"; readonly back?: number }
  /** Tries a request on the environment's first machine, in place of any other canary there. */
  | ({ readonly kind: "canary"; readonly back?: number; readonly answer?: CanaryAnswer } & Answers)
  | { readonly kind: "stop canary"; readonly back?: number }
  | { readonly kind: "undo"; readonly back?: number; readonly exclude?: readonly string[] }
  /** Takes one key back to what it was before its last change. */
  | { readonly kind: "revert"; readonly key: string }
  | { readonly kind: "undelete"; readonly key: string }
  /** Lists all environments. An empty list deletes the application. */
  | { readonly kind: "define"; readonly environments: readonly string[] }
  /** Stores a whole definition that has a mistake in one environment. */
  | {
      readonly kind: "misdefine";
      readonly env: string;
      readonly mistake:
        | "no secrets"
        | "open secrets"
        | "left secrets"
        | "shared secrets"
        | "nested";
    }
  | RoleChange;

export interface RoleChange {
  readonly kind: "grant" | "revoke";
  readonly to: User;
  readonly env: string;
  readonly role: Role;
}

/** How a machine renders. `env with $` has `--refuse-expansion=false`. */
export type Format = "json" | "env" | "env with $";

/** What happens without a review. */
export type Event =
  | { readonly event: "put"; readonly key: string; readonly text: string }
  | { readonly event: "delete"; readonly key: string }
  | { readonly event: "compact" }
  | { readonly event: "fail canary"; readonly env: string }
  | { readonly event: "start machine"; readonly env: string; readonly format: Format };

export interface Action {
  readonly do: Operation;
  /** Default: root, with a password. */
  readonly user?: User;
  readonly login?: Login;
  /** Default: the plan is run. */
  readonly end?: "request" | "dry run";
  /** What happens between the plan and its run. */
  readonly meanwhile?: Step;
  readonly losesResponse?: true;
}

export type Step = Action | Event;

export const sharedPrefix = "shop/shared/";
export const definitionKey = "_quorate/applications/shop/definition";
export const ownPrefix = (env: string): string => `shop/${env}/`;
export const secretsPrefix = (env: string): string => `secrets/shop/${env}/`;
export const fileNameOf = ({ env, isOther }: Apply): string => `${isOther ? "other" : env}.json`;
export const schemaKey = (env: string): string =>
  `_quorate/applications/shop/environments/${env}/schema`;

const pool = { type: "integer", maximum: 100 };
export const schemas = {
  pool: JSON.stringify({ properties: { pool } }),
  licence: JSON.stringify({ properties: { pool, licence: { type: "string", writeOnly: true } } }),
};

/** Every scenario starts with these. `prod-eu` continues the name `prod`, and is empty. */
export const start = {
  environments: ["staging", "prod", "prod-eu"],
  differ: "db/host",
  keys: {
    "shop/shared/level": "info",
    "shop/prod/db/host": "db.prod.internal",
    "shop/prod/pool": "20",
    "secrets/shop/prod/db/password": "hush-prod-x",
    "shop/staging/db/host": "db.staging.internal",
    "shop/staging/pool": "5",
    "secrets/shop/staging/db/password": "hush-staging-x",
  },
  roles: [
    { user: "releaser", role: "releaser", environments: ["staging", "prod", "prod-eu"] },
    { user: "developer", role: "releaser", environments: ["staging"] },
    { user: "developer", role: "developer", environments: ["prod", "prod-eu"] },
    { user: "auditor", role: "viewer", environments: ["staging", "prod"] },
    { user: "machine", role: "machine", environments: ["staging", "prod", "prod-eu"] },
  ],
} as const;
