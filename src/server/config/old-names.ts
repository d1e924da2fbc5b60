// The settings of etcd 3.5 and 3.6 that 3.7 has renamed or removed. They keep working, with a warning.
//
// An old name counts only where its new one is not given. An old flag is checked like any other flag.
// An old variable or key never prevents a start and never weakens TLS, because etcd 3.7 ignores it, so
// it may be a leftover: ETCD_EXPERIMENTAL_CORRUPT_CHECK_TIME=soon only causes a warning.
import { variableOfFlag } from "../../base/index.ts";
import type { GateName } from "./feature-gates.ts";
import { type FlagSpec, flagTable } from "./flag-table.ts";

export type Successor =
  | { readonly flag: string }
  | { readonly gate: GateName }
  /** A feature that is gone. `off` is the value that turns it off, if the value matters. */
  | { readonly removed: string; readonly off?: string };

const renamedFlags = [
  "bootstrap-defrag-threshold-megabytes",
  "compact-hash-check-time",
  "compaction-batch-limit",
  "compaction-sleep-interval",
  "corrupt-check-time",
  "distributed-tracing-address",
  "distributed-tracing-instance-id",
  "distributed-tracing-sampling-rate",
  "distributed-tracing-service-name",
  "downgrade-check-time",
  "enable-distributed-tracing",
  "memory-mlock",
  "peer-skip-client-san-verification",
  "snapshot-catchup-entries",
  "warning-apply-duration",
  "warning-unary-request-duration",
  "watch-progress-notify-interval",
];

const proxyTimes = [
  "failure-wait",
  "refresh-interval",
  "dial-timeout",
  "write-timeout",
  "read-timeout",
];

export const successors: ReadonlyMap<string, Successor> = new Map<string, Successor>([
  ...renamedFlags.map((flag) => [`experimental-${flag}`, { flag }] as const),
  // A configuration file writes this name as "catch-up", whereas the flag has "catchup".
  ["experimental-snapshot-catch-up-entries", { flag: "snapshot-catchup-entries" }],
  ["experimental-compact-hash-check-enabled", { gate: "CompactHashCheck" }],
  ["experimental-enable-lease-checkpoint", { gate: "LeaseCheckpoint" }],
  ["experimental-enable-lease-checkpoint-persist", { gate: "LeaseCheckpointPersist" }],
  ["experimental-initial-corrupt-check", { gate: "InitialCorruptCheck" }],
  ["experimental-stop-grpc-service-on-defrag", { gate: "StopGRPCServiceOnDefrag" }],
  ["experimental-txn-mode-write-with-shared-buffer", { gate: "TxnModeWriteWithSharedBuffer" }],
  ["enable-v2", { removed: "API v2", off: "false" }],
  ["experimental-enable-v2v3", { removed: "API v2", off: "" }],
  ["proxy", { removed: "v2 proxy", off: "off" }],
  ...proxyTimes.map((name) => [`proxy-${name}`, { removed: "v2 proxy" }] as const),
]);

export interface OldSetting {
  readonly name: string;
  readonly source: "flag" | "variable" | "key";
  /** Undefined if the value is not of the setting's kind. */
  readonly value: string | undefined;
}

/** What became of an old setting. */
export interface OldSettingNote {
  /** As the user wrote it. */
  readonly setting: string;
  /** True if etcd 3.5 or 3.6 did something for it that this member does not do. */
  readonly isLost: boolean;
  readonly text: string;
}

/** Describes an old name like a flag of today, so that its value is parsed in the same way. */
export function oldSpecOf(name: string): FlagSpec | undefined {
  const successor = successors.get(name);
  if (successor === undefined) return undefined;
  if ("flag" in successor) return { ...flagTable.get(successor.flag)!, name };
  const isBool = "gate" in successor || successor.off === "false";
  return { name, kind: isBool ? "bool" : "string", initial: "", usage: "" };
}

/** The feature that this setting turns on, if etcd 3.7 has removed it. */
export function removedFeatureOf({ name, value }: OldSetting): string | undefined {
  const successor = successors.get(name)!;
  if (!("removed" in successor)) return undefined;
  const off = successor.off ?? value;
  return value === off || value === "" ? undefined : successor.removed;
}

interface Values {
  readonly text: ReadonlyMap<string, string>;
  readonly given: ReadonlySet<string>;
  readonly old: readonly OldSetting[];
}

/**
 * Maps each old setting to its successor. `refusalOf` returns why a member could not start with the
 * given values.
 */
export function withOldSettings<Given extends Values>(
  given: Given,
  refusalOf: (values: Given) => string | undefined,
): { values: Given; notes: OldSettingNote[] } {
  const notes: OldSettingNote[] = [];
  const note = (old: OldSetting, isLost: boolean, text: string): void =>
    void notes.push({ setting: spellingOf(old), isLost, text });
  const usable = given.old.filter((old) => {
    const reason = reasonToIgnore(old, given);
    if (reason !== undefined) note(old, reason.isLost, `is ignored: ${reason.why}`);
    return reason === undefined;
  });
  const valuesWith = (settings: readonly OldSetting[]): Given => settings.reduce(applied, given);
  let used = usable;
  if (usable.some(isStray) && refusalOf(valuesWith(usable)) !== undefined) {
    used = usable.filter((old) => !isStray(old));
    // One setting may need another, as the persistence of checkpoints does. The table has them in order.
    const order = [...successors.keys()];
    const strays = usable.filter(isStray);
    for (const old of strays.toSorted((a, b) => order.indexOf(a.name) - order.indexOf(b.name))) {
      const why = refusalOf(valuesWith([...used, old]));
      if (why === undefined) used.push(old);
      else note(old, true, `is ignored: ${why}`);
    }
  }
  for (const old of used) note(old, false, `is deprecated; use ${spellingOfSuccessor(old)}`);
  return { values: valuesWith(used), notes };
}

const isStray = ({ source }: OldSetting): boolean => source !== "flag";

function reasonToIgnore(
  old: OldSetting,
  values: Values,
): { isLost: boolean; why: string } | undefined {
  const successor = successors.get(old.name)!;
  if ("removed" in successor) {
    const isLost = removedFeatureOf(old) !== undefined;
    return { isLost, why: `etcd 3.7 has no ${successor.removed}` };
  }
  const gates = (values.text.get("feature-gates") ?? "").split(",");
  const isReplaced =
    "flag" in successor
      ? values.given.has(successor.flag)
      : gates.some((pair) => pair.split("=")[0]!.trim() === successor.gate);
  const newName = "flag" in successor ? successor.flag : successor.gate;
  if (isReplaced) return { isLost: false, why: `its new name ${newName} is also set` };
  if (!isStray(old)) return undefined;
  if (values.old.some((other) => other.name === old.name && !isStray(other)))
    return { isLost: false, why: "it is also set as a flag" };
  if (old.value === undefined) return { isLost: true, why: "its value is invalid" };
  if (newName !== "peer-skip-client-san-verification" || old.value === "false") return undefined;
  return {
    isLost: true,
    why: `it would weaken TLS; if you need it, use ${spellingOfSuccessor(old)}`,
  };
}

function applied<Given extends Values>(values: Given, { name, value }: OldSetting): Given {
  const successor = successors.get(name)!;
  if ("removed" in successor) return values;
  const [flag, text] =
    "flag" in successor
      ? [successor.flag, value!]
      : ["feature-gates", `${values.text.get("feature-gates")},${successor.gate}=${value}`];
  return {
    ...values,
    text: new Map(values.text).set(flag, "flag" in successor ? text : text.replace(/^,/, "")),
    given: new Set(values.given).add(flag),
  };
}

const spellingOf = ({ name, source }: Pick<OldSetting, "name" | "source">): string =>
  source === "flag" ? `--${name}` : source === "variable" ? variableOfFlag(name) : name;

function spellingOfSuccessor({ name, source, value }: OldSetting): string {
  const successor = successors.get(name)!;
  if ("gate" in successor) {
    const gates = spellingOf({ name: "feature-gates", source });
    return `${successor.gate}=${value} in ${gates}`;
  }
  const flag = "flag" in successor ? successor.flag : name;
  if (source === "key" && flag === "peer-skip-client-san-verification")
    return "skip-client-san-verification in peer-transport-security";
  return spellingOf({ name: flag, source });
}
