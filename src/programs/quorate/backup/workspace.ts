// What every backup command works with: the backup storage, a scratch folder, a log and the
// cluster.
import { createHash } from "node:crypto";
import { homedir, hostname } from "node:os";
import { join } from "node:path";
import { variableOfFlag } from "../../../base/index.ts";
import {
  type Archive,
  type BackupOptions,
  type Moment,
  openStore,
  type RestoreContext,
  type Settings,
  TransientError,
  type UsersChoice,
} from "../../../backup/index.ts";
import { Wire } from "../../../client/wire/index.ts";
import { tokenOfConnection } from "../../../connection/tokens/index.ts";
import { failureText, nodeHost, nodeLog } from "../../../io/host/node/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import type { ClusterAccess } from "../../../connection/index.ts";
import { momentForms, parseMoment } from "../../../centre/history/index.ts";
import {
  loadTls,
  pause,
  readSettings,
  type Settings as ConnectionSettings,
} from "../../../terminal/connection/index.ts";

/**
 * A command that does not run continuously gives up after this many transient failures of one
 * request.
 */
const attemptsMax = 7;

export interface Workspace extends RestoreContext {
  readonly settings: Settings;
  readonly writer: string;
  readonly archiveWithoutRetries: Archive;
}

/** Runs `work`, and turns its failure into a message. Writers and readers have separate scratch folders. */
export async function withWorkspace<Result>(
  call: Call,
  purpose: "record" | "backup" | "restore",
  work: (workspace: Workspace) => Promise<Result>,
): Promise<Result> {
  const { environment } = call;
  const settings = {
    text: (name: string) => flagText(call, name),
    prefix: "",
    environment,
    host: nodeHost,
  };
  const log = nodeLog({ level: "info", format: "console", outputs: ["stderr"] });
  // The clock's timers do not keep the process alive.
  const finished = new AbortController();
  void pause(Infinity, finished.signal);
  try {
    using store = openStore(settings, { inThread: purpose === "record" });
    const shouldRetry = (error: unknown, failures: number): boolean =>
      error instanceof TransientError && failures < attemptsMax;
    const archive = store.archive.retrying({ shouldRetry, signal: finished.signal });
    const folder =
      settings.text("scratch-dir") ||
      join(environment["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "quorate");
    const id = createHash("sha256").update(archive.location).digest("hex").slice(0, 12);
    const scratchStem = join(folder, `${purpose === "restore" ? purpose : "backup"}-${id}`);
    const writer = `quorate backup on ${hostname()}`;
    return await work({
      host: nodeHost,
      log,
      writer,
      archive,
      archiveWithoutRetries: store.archive,
      scratchStem,
      settings,
    });
  } catch (error) {
    throw error instanceof ExitError ? error : new ExitError(1, failureText(error));
  } finally {
    finished.abort();
  }
}

/**
 * Maps each flag that selects one kind of backup storage to the flag that selects the other kind.
 */
const otherStore: Record<string, string> = {
  dir: "s3-bucket",
  s3: "dir",
  "s3-bucket": "dir",
  "s3-endpoint": "dir",
};

/**
 * Returns a flag's value. The command line overrides the flag's variable, and backup storage that
 * is selected there overrides any that the variables select.
 */
function flagText({ flags, environment }: Call, name: string): string {
  const [flag, other] = [flags.get(name)!, otherStore[name]];
  if (other !== undefined && flags.isChanged(other) && flags.string(other) !== "") return flag.text;
  const variable = variableOfFlag(name, "QUORATE_BACKUP");
  const problem =
    !flag.isChanged && environment[variable] ? flag.set(environment[variable]) : undefined;
  if (problem !== undefined) throw new Error(`${variable}: ${problem}`);
  return flag.text;
}

type Cluster = Pick<BackupOptions, "connect" | "timeoutMs"> & { access: ClusterAccess };

/** The cluster that etcdctl's flags and variables name. */
export const clusterOf = async (call: Call): Promise<Cluster> =>
  clusterAt(await readSettings(call));

/** Like `clusterOf`, for a command that has already read its connection settings. */
export async function clusterAt(settings: ConnectionSettings): Promise<Cluster> {
  const { endpoints, login, keepalive, dialTimeoutMs, commandTimeoutMs } = settings;
  const tls = await loadTls(settings);
  const connect = (): Wire =>
    new Wire({
      ...login,
      token: tokenOfConnection(login.token),
      endpoints,
      tls,
      keepalive,
      dialTimeoutMs: dialTimeoutMs || undefined,
    });
  // Fail now if the list of endpoints is empty.
  connect().close();
  return { connect, timeoutMs: commandTimeoutMs, access: settings };
}

export function momentOf({ flags }: Call, name = "at"): Moment {
  if (!flags.isChanged(name)) return {};
  const moment = parseMoment(flags.string(name), nodeHost.clock.wallMs());
  if (moment === undefined) throw new Error(`--${name} must be ${momentForms}`);
  return moment;
}

export function usersChoiceOf({ flags }: Call): UsersChoice | undefined {
  const choice = flags.string("users");
  if (choice === "before" || choice === "after") return choice;
  if (choice !== "") throw new Error("--users must be before or after");
  return undefined;
}
