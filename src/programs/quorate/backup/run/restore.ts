// `quorate restore`.
import { join } from "node:path";
import {
  bumpNote,
  chooseBump,
  collisionText,
  type NewCluster,
  type NewMember,
  pointText,
  resolveMoment,
  restoreCluster,
  timeText,
} from "../../../../backup/index.ts";
import { shellLine } from "../../../../base/index.ts";
import { existsOn } from "../../../../io/host/index.ts";
import { nodeHost } from "../../../../io/host/node/index.ts";
import { parseInitialCluster } from "../../../../io/initial-cluster/index.ts";
import type { Call } from "../../../../io/command-line/index.ts";
import {
  isJson,
  jsonLine,
  ProgressLine,
  repeatedFlag,
  repeatedStorageFlags,
} from "../../../../terminal/printing/index.ts";
import { momentOf, usersChoiceOf, withWorkspace } from "../workspace.ts";

const defaultPeerUrl = "http://localhost:2380";

export const restore = (call: Call): Promise<void> =>
  withWorkspace(call, "restore", async (workspace) => {
    const { flags } = call;
    const givenBump = givenBumpOf(call);
    const token = flags.string("initial-cluster-token") || undefined;
    const [listed, at, users] = [membersOf(call), momentOf(call), usersChoiceOf(call)];
    const stored = await workspace.archive.timelines();
    const hasUrls = ["initial-cluster", "initial-advertise-peer-urls"].some((name) =>
      flags.isChanged(name),
    );
    const peerUrls = hasUrls ? [...parseInitialCluster(listed.initialCluster).values()].flat() : [];
    const plan = await resolveMoment(workspace, stored, {
      at,
      timeline: flags.string("timeline"),
      peerUrls,
    });
    const { revision: last } = plan.target;
    const revisionBump = givenBump ?? chooseBump(stored, last, workspace.host.clock.wallMs());
    const isAutoBump = givenBump === undefined;
    const cluster = { ...listed, token, revisionBump };
    const { size } = parseInitialCluster(cluster.initialCluster);
    if (isAutoBump && size > 1) {
      const command = pinnedCommand(call, cluster, {
        timeline: flags.string("timeline") || plan.timeline.id,
        moment: at.timeMs === undefined ? String(last) : timeText(at.timeMs),
      });
      if (cluster.members.length < size)
        throw new Error(
          "nothing was restored, because all members need the same revision bump. " +
            `Run this one command for each of them, with its own --name and directories:\n  ${command}\n` +
            "If some members are already restored, use their --bump-revision instead",
        );
      call.err(
        `if this is interrupted, run this with the missing members as --name:\n  ${command}\n`,
      );
    }
    const collision = revisionBump > 0 ? collisionText(stored, last + revisionBump) : undefined;
    if (collision !== undefined) call.err(`warning: ${collision}\n`);
    const progress = new ProgressLine();
    const context = { ...workspace, users, progress: (text: string) => progress.show(text) };
    const restored = await restoreCluster(context, plan, cluster).finally(() =>
      progress[Symbol.dispose](),
    );
    if (restored.warning !== undefined) call.err(`warning: ${restored.warning}\n`);
    if (isJson(call)) {
      const { revision, timeMs, warning } = restored;
      const { members } = cluster;
      call.out(
        jsonLine({
          timeline: plan.timeline.id,
          revision,
          time: timeText(timeMs),
          members,
          warning,
          bumpRevision: isAutoBump ? revisionBump : undefined,
        }),
      );
    } else {
      call.out(`restored ${pointText(restored)} of timeline ${plan.timeline.id}\n`);
      for (const { name, dataDirectory } of cluster.members)
        call.out(`member ${name}: ${dataDirectory}\n`);
    }
    if (isAutoBump) call[isJson(call) ? "err" : "out"](costText(last + revisionBump));
    if (plan.passedOver !== undefined) call.err(`${plan.passedOver}\n`);
  });

/** Returns undefined if the command chooses the bump. */
function givenBumpOf({ flags }: Call): number | undefined {
  const isGiven = flags.isChanged("bump-revision");
  if (flags.bool("auto-bump")) {
    if (!isGiven) return undefined;
    if (flags.isChanged("auto-bump"))
      throw new Error("--auto-bump and --bump-revision cannot be used together");
  }
  const bump = flags.integer("bump-revision");
  if (bump < 0) throw new Error("--bump-revision must not be negative");
  if (bump === 0 && flags.bool("mark-compacted"))
    throw new Error("--bump-revision must be greater than 0");
  return bump;
}

const costText = (bumped: number): string =>
  `${bumpNote(bumped)}\n` +
  "Clients must store revisions in 64 bits. To keep the history and the revisions instead, " +
  "restore with --bump-revision 0; watches can then miss events\n";

/** Returns a command that restores the same state with the same bump, at any time and on any machine. */
function pinnedCommand(
  call: Call,
  { initialCluster, members, revisionBump }: NewCluster,
  { timeline, moment }: { timeline: string; moment: string },
): string {
  const repeated = ["users", "initial-cluster-token", "scratch-dir", "wal-dir", "data-dir"];
  const command = shellLine([
    "quorate",
    "restore",
    ...repeatedStorageFlags(call),
    `--timeline=${timeline}`,
    `--at=${moment}`,
    `--bump-revision=${revisionBump}`,
    `--initial-cluster=${initialCluster}`,
    ...repeated.flatMap((name) => repeatedFlag(call, name)),
    `--name=${members.map(({ name }) => name).join()}`,
  ]);
  const needsKeys = call.flags.isChanged("s3-secret-key");
  return needsKeys ? `${command}  # with the same S3 keys, which are not printed` : command;
}

function membersOf({ flags }: Call): { initialCluster: string; members: NewMember[] } {
  const listOf = (name: string): string[] => [
    ...new Set(
      flags
        .string(name)
        .split(",")
        .map((item) => item.trim())
        .filter(Boolean),
    ),
  ];
  const [given, urls, directory] = [
    listOf("name"),
    listOf("initial-advertise-peer-urls"),
    flags.string("data-dir"),
  ];
  const alone = (urls.length > 0 ? urls : [defaultPeerUrl]).map(
    (url) => `${given[0] ?? "default"}=${url}`,
  );
  const initialCluster = flags.string("initial-cluster") || alone.join(",");
  const listed = parseInitialCluster(initialCluster);
  const names = given.length > 0 ? given : [...listed.keys()];
  const walDirectory = flags.string("wal-dir") || undefined;
  if (names.length === 0) throw new Error("--initial-cluster does not list any members");
  if (names.length > 1 && (walDirectory !== undefined || urls.length > 0)) {
    throw new Error(
      "--wal-dir and --initial-advertise-peer-urls apply to a single member; select one with --name",
    );
  }
  const inFolder = (name: string): string => join(directory, `${encodeURIComponent(name)}.etcd`);
  // After an interruption, the folder holds the directories of the other members.
  const isFolder =
    names.length > 1 || [...listed.keys()].some((name) => existsOn(nodeHost.disk, inFolder(name)));
  const members = names.map((name) => ({
    name,
    walDirectory,
    peerUrls: urls.length > 0 ? urls : (listed.get(name) ?? []),
    dataDirectory: (!isFolder && directory) || inFolder(name),
  }));
  return { initialCluster, members };
}
