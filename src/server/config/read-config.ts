// Turns flag values into a checked Config, with etcd's defaults.
import { errorText } from "../../base/index.ts";
import { readBootstrapFlags } from "./config-cluster.ts";
import { readAudit, readBackup, readConsole, readTracing } from "./config-features.ts";
import { readAutopilot } from "./config-autopilot.ts";
import type { Config } from "./config.ts";
import { readLog } from "./config-log.ts";
import { readSecurity } from "./config-security.ts";
import { type FeatureGates, gatesText, parseFeatureGates } from "./feature-gates.ts";
import { declared, type Flags, type FlagSpec, readFlags } from "./flag-table.ts";
import { type FlagValues, refused, UsageError } from "./flags.ts";
import { withOldSettings } from "./old-names.ts";
import { type ListenUrl, parseUrls } from "./urls.ts";
import { refuseProxy, validate } from "./validate.ts";
import { historyRetentionMs, retention } from "./config-compaction.ts";

/** Reads and checks; throws UsageError with exit code 1 and etcd's text. */
export function configFrom(given: FlagValues): Config {
  const { values, notes } = withOldSettings(given, refusalOf);
  return { ...checkedConfig(values), oldSettings: notes };
}

function refusalOf(values: FlagValues): string | undefined {
  try {
    checkedConfig(values);
    return undefined;
  } catch (error) {
    return errorText(error);
  }
}

function checkedConfig(values: FlagValues): Config {
  const gates = readGates(values);
  refuseProxy(values);
  try {
    const config = read(values, gates);
    validate(config, values);
    // etcd counts the timeout in whole heartbeats, so round it down.
    return { ...config, electionMs: config.electionMs - (config.electionMs % config.heartbeatMs) };
  } catch (error) {
    if (error instanceof UsageError || !(error instanceof Error)) throw error;
    throw new UsageError(error.message, 1);
  }
}

function readGates(values: FlagValues): FeatureGates {
  const gates = values.text.get("feature-gates") ?? "";
  try {
    return parseFeatureGates(gates);
  } catch (error) {
    const why = errorText(error);
    if (values.isFile) throw new UsageError(why, 1);
    throw refused(values, "feature-gates", gates, why);
  }
}

/** Reads the member's addresses, and how it finds its cluster. */
function readAddresses(flags: Flags, values: FlagValues) {
  const urls = ({ name, initial }: FlagSpec): ListenUrl[] =>
    urlsOf(name, values.text.get(name) || initial, values);
  const advertisePeerUrls = urls(declared.initialAdvertisePeerUrls);
  return {
    listenPeerUrls: urls(declared.listenPeerUrls),
    ...readConsole(flags),
    listenClientUrls: urls(declared.listenClientUrls),
    listenClientHttpUrls: urls(declared.listenClientHttpUrls),
    listenMetricsUrls: urls(declared.listenMetricsUrls),
    advertisePeerUrls,
    advertiseClientUrls: urls(declared.advertiseClientUrls),
    ...readBootstrapFlags(flags, values, advertisePeerUrls),
  };
}

function read(values: FlagValues, gates: FeatureGates): Config {
  const { flags, fields } = readFlags(values.text);
  return {
    ...fields,
    dataDirectory: flags.dataDir || `${flags.name}.etcd`,
    ...readAddresses(flags, values),
    ...readSecurity(flags, values),
    autoCompactionRetention: retention(
      flags.autoCompactionMode,
      flags.autoCompactionRetention || "0",
    ),
    gates,
    checksInitially: gates.InitialCorruptCheck,
    compactHashCheckMs: gates.CompactHashCheck ? flags.compactHashCheckTimeMs : 0,
    stopsOnDefrag: gates.StopGRPCServiceOnDefrag,
    leaseCheckpoint: gates.LeaseCheckpoint,
    leaseCheckpointPersist: gates.LeaseCheckpointPersist,
    prioritizesRevokes: gates.PriorityRequest,
    setsLocalAddress: gates.SetMemberLocalAddr,
    onlyLogged: {
      gates: gatesText(flags.featureGates),
      compactHashCheckMs: flags.compactHashCheckTimeMs,
      downgradeCheckMs: flags.downgradeCheckTimeMs,
    },
    historyRetentionMs: historyRetentionMs(flags.historyRetention || "0"),
    clearsNoSpaceAlarm: flags.recoverSpace || flags.disarmNospace,
    spaceRecovery: flags.recoverSpace ? { keepRevisions: flags.recoverSpaceKeep } : undefined,
    tracing: readTracing(flags),
    audit: readAudit(flags),
    autopilot: readAutopilot(flags, values),
    backup: readBackup(values),
    cors: corsOf(flags.cors, values),
    ...readLog(flags),
    settings: values.text,
    given: values.given,
    oldSettings: [],
  };
}

/** Origins, or "*" for all of them. */
const corsOf = (list: string, values: FlagValues): string[] =>
  list === "*" ? ["*"] : urlsOf("cors", list, values).map(({ text }) => text);

function urlsOf(name: string, list: string, values: FlagValues): ListenUrl[] {
  const { isFile } = values;
  if (list === "" && (isFile || name !== "cors")) return [];
  try {
    return parseUrls(list);
  } catch (error) {
    const why = errorText(error);
    if (isFile) throw new UsageError(`unexpected error setting up ${name}: ${why}`, 1);
    throw refused(values, name, list, why);
  }
}
