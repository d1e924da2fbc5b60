// All flags of a member, collected from their declarations. The command line, the environment variables,
// the configuration file and the help all use this table. The spelling of etcd's flags must match etcd's.
import { backupMemberFlags, memberFlagPrefix } from "../../backup/flags/index.ts";
import { clusteringFlags } from "./declarations/clustering.ts";
import { type FlagSpec, part } from "./declarations/declare.ts";
import { featureFlags, unsafeFlags } from "./declarations/features.ts";
import { memberFlags } from "./declarations/member.ts";
import { loggingFlags, monitoringFlags, tracingFlags } from "./declarations/monitoring.ts";
import { ownFlags } from "./declarations/own.ts";
import { authFlags, securityFlags } from "./declarations/security.ts";

export type { FlagKind, FlagSpec } from "./declarations/declare.ts";

export interface FlagGroup {
  readonly title: string;
  readonly flags: readonly FlagSpec[];
}

/** Flags in the order and groups of `--help`. */
export const flagGroups: readonly FlagGroup[] = [
  { title: "Member", flags: Object.values(memberFlags) },
  { title: "Clustering", flags: Object.values(clusteringFlags) },
  { title: "Security", flags: Object.values(securityFlags) },
  { title: "Auth", flags: Object.values(authFlags) },
  { title: "Profiling and Monitoring", flags: Object.values(monitoringFlags) },
  { title: "Logging", flags: Object.values(loggingFlags) },
  { title: "Distributed tracing", flags: Object.values(tracingFlags) },
  { title: "Features", flags: Object.values(featureFlags) },
  { title: "Quorate's own", flags: Object.values(ownFlags) },
  {
    title: "Quorate's backups",
    flags: backupMemberFlags.map((spec) => ({ ...spec, name: memberFlagPrefix + spec.name })),
  },
  { title: "Unsafe", flags: Object.values(unsafeFlags) },
];

/** The declarations by their keys. Backups read their own flags. */
export const declared = {
  ...memberFlags,
  ...clusteringFlags,
  ...securityFlags,
  ...authFlags,
  ...monitoringFlags,
  ...loggingFlags,
  ...tracingFlags,
  ...featureFlags,
  ...ownFlags,
  ...unsafeFlags,
};

type Declared = typeof declared;

/** The value of every declared flag. */
export type Flags = { readonly [Key in keyof Declared]: ReturnType<Declared[Key]["read"]> };

/** The values that are fields of `Config`. */
export type FlagFields = {
  readonly [
    Key in keyof Declared as Declared[Key]["isField"] extends true ? Key : never
  ]: Flags[Key];
};

export function readFlags(texts: ReadonlyMap<string, string>): {
  flags: Flags;
  fields: FlagFields;
} {
  const flags: Record<string, unknown> = {};
  const fields: Record<string, unknown> = {};
  for (const [key, { name, read, isField }] of Object.entries(declared)) {
    flags[key] = read(texts.get(name) ?? "");
    if (isField) fields[key] = flags[key];
  }
  return { flags: flags as Flags, fields: fields as FlagFields };
}

const ignored = (name: string): FlagSpec => ({
  name,
  kind: "string",
  initial: "",
  usage: "Accepted and ignored, as etcd does.",
  ignored: true,
});

// config-file and version are handled first. The others are old flags that etcd silently ignores.
const hiddenFlags: readonly FlagSpec[] = [
  /**
   * A YAML or JSON file of settings. With it, all other flags and variables are ignored. See
   * [Configuration files](#configuration-files).
   */
  part("config-file", "string", "", "YAML or JSON file that replaces flags and environment."),
  part("version", "bool", "false", "Print the version and exit."),
  ...[
    "cluster-active-size",
    "cluster-remove-delay",
    "cluster-sync-interval",
    "config",
    "force",
    "max-result-buffer",
    "max-retry-attempts",
    "peer-heartbeat-interval",
    "peer-election-timeout",
    "retry-interval",
    "snapshot",
    "v",
    "vv",
    "test.coverprofile",
    "test.outputdir",
  ].map(ignored),
];

/** Every flag by its name. */
export const flagTable: ReadonlyMap<string, FlagSpec> = new Map(
  [...flagGroups.flatMap((group) => group.flags), ...hiddenFlags].map((spec) => [spec.name, spec]),
);
