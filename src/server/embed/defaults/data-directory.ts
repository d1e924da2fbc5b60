// Chooses and checks the data directory, with etcd's warnings (etcdmain.identifyDataDirOrDie).
import { errorText, type Observed } from "../../../base/index.ts";
import { join, resolve } from "node:path";
import { type Disk, type FileStat, isDiskError, type Log } from "../../../io/host/index.ts";
import type { Config } from "../../config/index.ts";

const bitnamiVolume = "/bitnami/etcd";
const bitnami = `${bitnamiVolume}/data`;

/**
 * Chooses the directory of a server in the container image that was given none. The image names its
 * volume in `QUORATE_FALLBACK_DATA_DIR`, because `ETCD_DATA_DIR` would conflict with `--data-dir`.
 *
 * The first of these that holds a member is used: the volume, etcd's default, or Bitnami's
 * directory. A server with a configuration file prefers the default to the volume. A new member
 * goes to Bitnami's directory if a volume is mounted there, so that its data outlives the
 * container.
 *
 * Throws if a given directory has no member while Bitnami's directory has one.
 */
export function withFallbackDirectory(
  config: Config,
  { directory, hasConfigFile }: { directory: string | undefined; hasConfigFile: boolean },
  disk: Disk,
  log: Log,
): Config {
  if (!directory) return config;
  if (config.given.has("data-dir")) return checkGivenDirectory(config, disk, log);
  const holdsMember = (path: string): boolean => disk.stat(join(path, "member")) !== undefined;
  const ours = hasConfigFile
    ? [config.dataDirectory, directory]
    : [directory, config.dataDirectory];
  const found = ours.filter(holdsMember);
  // If Bitnami's directory is unreadable and is the one to use, the start fails and says so.
  if (findBitnamiMember(disk).state !== "absent") found.push(bitnami);
  const forNewMember = disk.stat(bitnamiVolume) === undefined ? config.dataDirectory : bitnami;
  const [used = forNewMember, unused] = found;
  const chosen = { ...config, dataDirectory: used };
  return unused === undefined ? chosen : withUnusedDirectory(chosen, unused, log);
}

/** Bitnami's image overwrites ETCD_DATA_DIR, so a Compose file can name a directory that was never used. */
function checkGivenDirectory(config: Config, disk: Disk, log: Log): Config {
  const theirs = findBitnamiMember(disk);
  if (theirs.state === "absent" || resolve(config.dataDirectory) === resolve(bitnami))
    return config;
  const ours = disk.stat(join(config.dataDirectory, "member"));
  if (ours === undefined) {
    const found = theirs.state === "known" ? "contains one" : `may contain one (${theirs.reason})`;
    throw new Error(
      `the data directory ${config.dataDirectory} contains no member, but ${bitnami} ${found}. ` +
        "Bitnami's image always uses that directory, whatever ETCD_DATA_DIR says. " +
        `To keep that data, change the data directory to ${bitnami}. ` +
        `To start without it, rename ${bitnami} or do not mount it`,
    );
  }
  // One volume can be mounted at both paths.
  if (theirs.state === "known" && theirs.value.identity === ours.identity) return config;
  return withUnusedDirectory(config, bitnami, log);
}

function findBitnamiMember(disk: Disk): Observed<FileStat> {
  try {
    const value = disk.stat(join(bitnami, "member"));
    return value === undefined ? { state: "absent" } : { state: "known", value };
  } catch (error) {
    // The directory belongs to Bitnami's user.
    if (isDiskError(error, "EACCES")) return { state: "unknown", reason: errorText(error) };
    throw error;
  }
}

/** Logs the unused directory, and adds it to the settings, where the doctor finds it. */
function withUnusedDirectory(config: Config, unused: string, log: Log): Config {
  log.warn("two directories contain member data; set data-dir to choose one", {
    "data-dir": config.dataDirectory,
    "unused-data-dir": unused,
  });
  return { ...config, settings: new Map(config.settings).set("unused-data-dir", unused) };
}

/** Logs whether the directory holds a member. Throws if it is unreadable, so it cannot pass for empty. */
export function logDirectory(directory: string, disk: Disk, log: Log): void {
  const names = namesIn(directory, disk, log);
  for (const filename of names) {
    if (filename === "member" || filename === "proxy") continue;
    log.warn("found invalid file under data directory", { filename, "data-dir": directory });
  }
  if (names.includes("proxy")) {
    throw new Error(
      `${join(directory, "proxy")} belongs to the v2 proxy, which was removed in etcd 3.6`,
    );
  }
  const isMember = names.includes("member");
  const fields = { "data-dir": directory, "dir-type": isMember ? "member" : "empty" };
  if (isMember) log.info("server has already been initialized", fields);
  else log.info("Initialize and start etcd server", fields);
}

function namesIn(directory: string, disk: Disk, log: Log): readonly string[] {
  try {
    return disk.readdir(directory);
  } catch (error) {
    if (isDiskError(error, "ENOENT")) return [];
    log.error("failed to list data directory", { dir: directory, error });
    throw error;
  }
}
