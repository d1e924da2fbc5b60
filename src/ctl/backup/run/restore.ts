// `quorate restore`.
import { join } from "node:path";
import {
  bumpNote,
  chooseBump,
  collisionText,
  type NewMember,
  pointText,
  resolveMoment,
  restoreCluster,
  timeText,
} from "../../../backup/index.ts";
import { existsOn } from "../../../io/host/index.ts";
import { nodeHost } from "../../../io/host/node/index.ts";
import { parseInitialCluster } from "../../../io/initial-cluster/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import { isJson, jsonLine, ProgressLine } from "../../printing/index.ts";
import { momentOf, usersChoiceOf, withWorkspace } from "../workspace.ts";

const defaultPeerUrl = "http://localhost:2380";

export const restore = (call: Call): Promise<void> =>
  withWorkspace(call, "restore", async (workspace) => {
    const { flags } = call;
    const [givenBump, isAutoBump] = [flags.integer("bump-revision"), flags.bool("auto-bump")];
    if (isAutoBump && flags.isChanged("bump-revision"))
      throw new Error("--auto-bump and --bump-revision cannot be used together");
    if (!isAutoBump && givenBump < Number(flags.bool("mark-compacted")))
      throw new Error("--bump-revision must be greater than 0");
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
    const revisionBump = isAutoBump
      ? chooseBump(stored, last, workspace.host.clock.wallMs())
      : givenBump;
    const cluster = { ...listed, token, revisionBump };
    if (isAutoBump) {
      const timeline = flags.string("timeline") || plan.timeline.id;
      const moment = at.timeMs === undefined ? last : timeText(at.timeMs);
      const same = `--timeline ${timeline} --at ${moment} --bump-revision ${revisionBump}`;
      const { size } = parseInitialCluster(cluster.initialCluster);
      if (cluster.members.length < size)
        throw new Error(
          `all members need the same bump, so restore each of them with these flags in place of --auto-bump: ${same}`,
        );
      if (size > 1) call.err(`if this is interrupted, restore the missing members with ${same}\n`);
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
      if (isAutoBump) call.out(`${bumpNote(last + revisionBump)}\n`);
    }
    if (plan.passedOver !== undefined) call.err(`${plan.passedOver}\n`);
  });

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
