// server/config: turns flags, ETCD_* variables and a configuration file into one validated Config.
// Each value is parsed as etcd parses it, or rejected with etcd's error message. The only I/O is
// reading that file.
export type { Config } from "./config.ts";
export { configFrom } from "./read-config.ts";
export { namesInitialMembers } from "./config-cluster.ts";
export { discovers, type DiscoveryConfig } from "./config-discovery.ts";
export { configFileReader, loadYamlParser, readConfigFile, readConfigText } from "./config-file.ts";
export { type FeatureGates, type GateName, gateStage } from "./feature-gates.ts";
export { type FlagKind, flagTable } from "./flag-table.ts";
export {
  type FlagValues,
  parseFlags,
  replacements,
  ShadowedVariable,
  UsageError,
} from "./flags.ts";
export { flagsText, usageText } from "./help.ts";
export { refuseIgnoredHold } from "./ignored-hold.ts";
export { type Successor, successors } from "./old-names.ts";
export { type ListenUrl, parseUrl, parseUrls } from "./urls.ts";
export { yamlText } from "./yaml-text.ts";
