// --feature-gates: etcd's alpha and beta features by name, and the two names that stand for all of them
// (pkg/featuregate, features/etcd_features.go).

type Stage = "ALPHA" | "BETA";

interface GateSpec {
  readonly initial: boolean;
  readonly stage: Stage;
}

const alpha: GateSpec = { initial: false, stage: "ALPHA" };
const beta: GateSpec = { initial: true, stage: "BETA" };

/** The gates of etcd 3.7. Their doc comments are their texts in the reference. */
const gateSpecs = {
  /** Sets every alpha gate that is not named. */
  AllAlpha: alpha,
  /** Sets every beta gate that is not named. */
  AllBeta: { initial: false, stage: "BETA" },
  /** The gRPC health service reports "not serving" during a defragmentation. */
  StopGRPCServiceOnDefrag: alpha,
  /** The member compares its data with its peers before it serves clients. */
  InitialCorruptCheck: alpha,
  /** The leader compares the hashes of compactions with the other members. */
  CompactHashCheck: alpha,
  /** Ignored. It chooses between two implementations in etcd. */
  TxnModeWriteWithSharedBuffer: beta,
  /** The leader logs the time that leases have left, so that an election does not renew them. */
  LeaseCheckpoint: alpha,
  /** That time is also stored in the database. It needs `LeaseCheckpoint`. */
  LeaseCheckpointPersist: alpha,
  /** The member calls its peers from the address that it advertises to them. */
  SetMemberLocalAddr: alpha,
  /** Ignored. It chooses between two implementations in etcd. */
  FastLeaseKeepAlive: beta,
  /** Revocations of leases do not wait behind other writes. */
  PriorityRequest: alpha,
} as const satisfies Record<string, GateSpec>;

export type GateName = keyof typeof gateSpecs;

/** Whether each gate is on. */
export type FeatureGates = Readonly<Record<GateName, boolean>>;

const gateNames = Object.keys(gateSpecs) as GateName[];

export const gateStage = (name: GateName): Stage => gateSpecs[name].stage;

/**
 * Parses comma-separated `name=true` pairs. The last value for a name wins. AllAlpha and AllBeta
 * apply to the gates that are not listed.
 * @throws with the texts of featuregate.Set
 */
export function parseFeatureGates(text: string): FeatureGates {
  const set = setGates(text);
  for (const name of set.keys()) {
    if (!Object.hasOwn(gateSpecs, name)) throw new Error(`unrecognized feature gate: ${name}`);
  }
  const gates = gateNames.map((name) => [name, set.get(name) ?? gateSpecs[name].initial]);
  return Object.fromEntries(gates) as FeatureGates;
}

/** The gates that this text sets, sorted, as featuregate prints them. */
export const gatesText = (text: string): string =>
  [...setGates(text)]
    .map(([name, isOn]) => `${name}=${isOn}`)
    .toSorted()
    .join(",");

/** The gates that a --feature-gates value sets, by name or through AllAlpha and AllBeta. */
function setGates(text: string): Map<string, boolean> {
  const set = new Map<string, boolean>();
  for (const pair of text.split(",")) if (pair !== "") set.set(...parsePair(pair));
  const all = { ALPHA: set.get("AllAlpha"), BETA: set.get("AllBeta") };
  for (const name of gateNames) {
    const value = all[gateSpecs[name].stage];
    if (value !== undefined && !set.has(name) && !name.startsWith("All")) set.set(name, value);
  }
  return set;
}

function parsePair(pair: string): [name: string, isOn: boolean] {
  const equals = pair.indexOf("=");
  const name = (equals < 0 ? pair : pair.slice(0, equals)).trim();
  if (equals < 0) throw new Error(`missing bool value for ${name}`);
  const value = pair.slice(equals + 1).trim();
  if (!/^(1|0|t|f|true|false|TRUE|FALSE|True|False|T|F)$/.test(value)) {
    const why = `strconv.ParseBool: parsing ${JSON.stringify(value)}: invalid syntax`;
    throw new Error(`invalid value of ${name}=${value}, err: ${why}`);
  }
  return [name, /^[1tT]/.test(value)];
}
