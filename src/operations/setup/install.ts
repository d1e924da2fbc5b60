// Plans the install of a machine file. Each step is planned only while the machine lacks its result, so a
// second run does what the first one left. The start or restart leaves no such trace, and is recorded as due.
import { existsSync, statSync } from "node:fs";
import { isIP } from "node:net";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { redactValue } from "../../io/host/index.ts";
import { canonicalIp } from "../../io/x509/index.ts";
import { type Config, flagTable } from "../../server/config/index.ts";
import {
  askPeers,
  isRunning,
  peerText,
  readIfExists,
  readService,
  refuse,
  run,
  type Service,
  servingWithout,
  settingsFile,
  type Step,
  userOf,
  variableOf,
  withVariables,
  writeDurably,
} from "../machine/index.ts";
import { checkSettings } from "./check-settings.ts";
import { placeFiles, refuseOlder } from "./install-files.ts";
import { folderSteps, programSteps, versionNotes } from "./install-program.ts";
import { type Baseline, digestsOf, type MachineFile, readMachineFile } from "./machine-file.ts";
import {
  listText,
  membersOf,
  type Variables,
  variablesIn,
  withoutBrackets,
} from "./member-list.ts";
import { mergeSettings } from "./merge-settings.ts";
import { releaseFolder } from "./release.ts";

const recordFile = "/etc/etcd/installed.json";

/** The machine file that was installed last. */
interface Installed extends Baseline {
  readonly writtenMs: number;
  readonly due?: "start" | "restart" | undefined;
}

interface InstallPlan {
  readonly steps: readonly Step[];
  readonly notes: readonly string[];
}

/** It changes nothing, and refuses before the first step if it refuses at all. */
export async function planInstall(
  path: string,
  { allowsOlder }: { allowsOlder: boolean },
): Promise<InstallPlan> {
  const file = readMachineFile(path);
  const service = readService(join(releaseFolder(), "deploy/etcd.service"))!;
  const own = await ownSettings(service);
  await checkMachine(file, service, own);
  const recorded = own === undefined ? undefined : readIfExists(recordFile);
  const last = recorded === undefined ? undefined : (JSON.parse(recorded) as Installed);
  if (last !== undefined && last.writtenMs > file.writtenMs && !allowsOlder)
    refuseOlder("the one that was installed last");
  const baseline = last ?? baselineByHand(file, own ?? "");
  const { changes, left, kept, config } = await planSettings(file, service, { own, baseline });
  const isChanged = Object.keys(changes).length > 0;
  const placed = placeFiles(file, { config, baseline, allowsOlder });
  const folders = folderSteps(config, service);
  const isNew = own === undefined || service.path.startsWith(releaseFolder());
  const due =
    isNew || last?.due === "start"
      ? "start"
      : isChanged || placed.needsRestart || folders.length > 0
        ? "restart"
        : last?.due;
  const record = (installed: Installed) =>
    writeDurably(recordFile, `${JSON.stringify(installed, undefined, 2)}\n`, 0o600);
  const installed = {
    // What is left to the operator is named again by each install, until it is done.
    settings: left === undefined ? file.settings : baseline.settings,
    digests: digestsOf(file.files),
    writtenMs: file.writtenMs,
  };
  const steps: Step[] = [
    { text: "", run: () => record({ writtenMs: 0, ...baseline, due }) },
    ...programSteps(service),
    ...folders,
    ...[...placed.texts].flatMap(([target, text]) => fileStep(target, text, service.user)),
    ...(isChanged ? [settingsStep(file, own, changes)] : []),
    ...(await serviceSteps(due, service, { isNew })),
    { text: "", run: () => record(installed) },
  ];
  const notes = [
    ...kept.map(
      (name) =>
        `${name} stays as it is, because the member has data there. To move it, edit ${settingsFile} while the member is stopped.`,
    ),
    ...placed.notes,
    ...versionNotes(),
  ];
  if (left !== undefined)
    notes.push(
      `The member does not read ${settingsFile}. Set these in ${service.configFile ?? service.path} yourself, and restart it: ${changesText(left)}`,
    );
  if (due === "start")
    notes.push(`A new cluster serves once all its machines run and reach the backup store.`);
  return { steps, notes };
}

/** The machine's etcd.conf, or what its --config-file says in that form. Undefined on a new machine. */
async function ownSettings({ configFile, settings }: Service): Promise<string | undefined> {
  if (configFile === undefined) return readIfExists(settingsFile);
  const config = await checkSettings(settings.environment, settings.argv);
  const given = [...config.settings].filter(
    ([flag, value]) => value !== flagTable.get(flag)?.initial,
  );
  return withVariables(
    "",
    Object.fromEntries(given.map(([flag, value]) => [variableOf(flag), value])),
  );
}

/** `own` is the machine's etcd.conf, if it has one. `left` are changes that the member would not read there. */
async function planSettings(
  file: MachineFile,
  service: Service,
  { own, baseline }: { own: string | undefined; baseline: Baseline },
): Promise<{ changes: Variables; left?: Variables; kept: string[]; config: Config }> {
  const { environment, argv } = service.settings;
  const wanted = variablesIn(file.settings);
  const versions = {
    machine: variablesIn(own ?? ""),
    baseline: variablesIn(baseline.settings),
    file: wanted,
  };
  const { changes, kept } =
    own === undefined
      ? { changes: wanted, kept: [] }
      : mergeSettings(versions, { hasData: hasData(await checkSettings(environment, argv)) });
  const isOurs =
    service.environmentFiles.includes(settingsFile) && service.configFile === undefined;
  const isChanged = Object.keys(changes).length > 0;
  if (own === undefined && !isOurs)
    refuse(`${service.path} does not read ${settingsFile}; remove that unit`);
  const config = await checkSettings({ ...environment, ...(isOurs && changes) }, argv);
  if (isChanged && !isOurs) return { changes: {}, left: changes, kept, config };
  if (isChanged) checkAddresses(config);
  return { changes, kept, config };
}

const hasData = ({ dataDirectory }: Config): boolean => existsSync(join(dataDirectory, "member"));

/** A member that the machine's list lacks counts as new, so that it is added. */
function baselineByHand({ original }: MachineFile, own: string): Baseline {
  const listed = membersOf(variablesIn(own));
  const known = [...membersOf(variablesIn(original.settings))].filter(([name]) => listed.has(name));
  return {
    ...original,
    settings: withVariables(original.settings, { ETCD_INITIAL_CLUSTER: listText(new Map(known)) }),
  };
}

async function checkMachine(
  file: MachineFile,
  service: Service,
  own: string | undefined,
): Promise<void> {
  if (!service.program.includes("quorate"))
    refuse(
      `${service.path} starts ${service.program}. To replace Go's etcd, see docs/migration.md; otherwise remove that unit`,
    );
  const { name, dataDirectory } = await checkSettings(
    service.settings.environment,
    service.settings.argv,
  );
  if (own === undefined && existsSync(join(dataDirectory, "member")))
    refuse(
      `${dataDirectory} holds the data of a member that was set up without ${settingsFile}. If that member is given up, move its data aside`,
    );
  if (own !== undefined && name !== file.name)
    refuse(`this machine is ${name}, and the file is for ${file.name}`);
}

/** Finds a file that was copied to the wrong machine. */
function checkAddresses({ name, listenPeerUrls }: Config): void {
  const own = Object.values(networkInterfaces()).flatMap((list = []) =>
    list.map(({ address }) => canonicalIp(address)),
  );
  for (const host of listenPeerUrls.map((url) => withoutBrackets(url.host))) {
    if (
      isIP(host) === 0 ||
      /^(?:0\.0\.0\.0$|::$|127\.)/.test(host) ||
      own.includes(canonicalIp(host))
    )
      continue;
    refuse(
      `${name} listens on ${host}, but this machine has only ${own.join(", ")}. Is this the right machine?`,
      "Behind NAT, give quorate init a host name for the machine",
    );
  }
}

function fileStep(path: string, text: string, user: string): Step[] {
  const stat = statSync(path, { throwIfNoEntry: false });
  const owner = userOf(user);
  // A file that others may read, or that the member's group may, was made so on purpose.
  const isReadable =
    stat !== undefined &&
    (stat.uid === owner?.uid || (stat.mode & (stat.gid === owner?.gid ? 0o044 : 0o004)) !== 0);
  if (isReadable && readIfExists(path) === text) return [];
  const write = () =>
    isReadable
      ? writeDurably(path, text, stat.mode & 0o777, stat)
      : writeDurably(path, text, 0o600, userOf(user));
  return [{ text: `write ${path}`, run: write }];
}

const changesText = (changes: Variables): string =>
  Object.entries(changes)
    .map(([name, value]) =>
      value === undefined ? `no ${name}` : `${name}=${redactValue(name, value)}`,
    )
    .join(", ");

function settingsStep(file: MachineFile, own: string | undefined, changes: Variables): Step {
  if (own === undefined)
    return {
      text: `write ${settingsFile}`,
      run: () => writeDurably(settingsFile, file.settings, 0o600),
    };
  const stat = statSync(settingsFile);
  return {
    text: `change ${settingsFile}, and keep a copy as etcd.conf.before: ${changesText(changes)}`,
    run() {
      writeDurably(`${settingsFile}.before`, own, 0o600);
      writeDurably(settingsFile, withVariables(own, changes), stat.mode & 0o777, stat);
    },
  };
}

async function serviceSteps(
  due: Installed["due"],
  { settings }: Service,
  { isNew }: { isNew: boolean },
): Promise<Step[]> {
  const systemctl = (...words: string[]): Step => ({
    text: `run systemctl ${words.join(" ")}`,
    run: () => run("systemctl", ...words),
  });
  if (due === undefined) return [];
  const reload = systemctl("daemon-reload");
  // The first members cannot serve until the others run, so their start does not wait.
  if (isNew) return [reload, systemctl("enable", "--now", "--no-block", "etcd")];
  // An interrupted first install may have started the member with other settings, and may not have enabled it.
  const before = due === "start" ? [reload, systemctl("enable", "etcd")] : [reload];
  const peers = await askPeers(await checkSettings(settings.environment, settings.argv));
  const { self, others } = peers;
  if (!isRunning(self) || !self.hasLeader)
    return [...before, systemctl("restart", "--no-block", "etcd")];
  // A cluster of one or two stops for every restart.
  const voters = self.members.filter(({ isLearner }) => !isLearner);
  if (voters.length > 2 && servingWithout(peers) === undefined)
    refuse(
      `the new settings need a restart, but the cluster has no quorum without ${self.name}:`,
      ...others.map((peer) => `  ${peerText(peer)}`),
      "Bring the others back first. Remove one that is gone for good with etcdctl member remove",
    );
  return [...before, systemctl("restart", "etcd")];
}
