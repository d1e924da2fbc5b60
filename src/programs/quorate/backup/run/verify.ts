// `quorate backup verify`.
import { counted } from "../../../../base/index.ts";
import {
  type Archive,
  awaitRevision,
  awaitUsers,
  checkAge,
  choicesText,
  findDamage,
  holesText,
  inspectTimeline,
  inspectTimelines,
  isBeingWritten,
  isLost,
  type LiveMember,
  planRestore,
  pointText,
  readAge,
  readDataLosses,
  relateToCluster,
  Source,
  type Timeline,
  type TimelineReport,
  timelineText,
  timeText,
  uncomparedText,
  usableAmong,
  type Verified,
  verifyBackup,
  withoutOvertakenSaves,
} from "../../../../backup/index.ts";
import { type Etcd, isCompacted } from "../../../../client/index.ts";
import { hashTimeoutMs } from "../../../../client/wire/index.ts";
import { connectWith } from "../../../../connection/index.ts";
import { nameOf, nextPoll, pollMs, seenMembers } from "../../../../admin/members/index.ts";
import type { Call } from "../../../../io/command-line/index.ts";
import { isJson, ProgressLine, suggestedCommand } from "../../../../terminal/printing/index.ts";
import { clusterOf, momentOf, usersChoiceOf, withWorkspace, type Workspace } from "../workspace.ts";

export const verify = (call: Call): Promise<void> =>
  withWorkspace(call, "restore", async (workspace) => {
    const { flags } = call;
    const { archive, host, settings } = workspace;
    const [at, maxAgeMs, isNewest] = [
      momentOf(call),
      readAge(settings, "max-age"),
      !flags.isChanged("at"),
    ];
    // A running writer may be reading a change of users just now, which does not mean that the
    // backup is damaged.
    const users = usersChoiceOf(call) ?? (isNewest ? "before" : undefined);
    const stored = await archive.timelines();
    let timelines = await usableAmong(archive, stored, flags.string("timeline"), at);
    const cluster =
      flags.bool("live") || flags.isChanged("endpoints") ? await clusterOf(call) : undefined;
    await using wire = cluster?.connect();
    const live = wire && (await Source.open(wire, cluster!.timeoutMs));
    const position = await live?.position();
    const authVersion = (isNewest && (await live?.authStatus())?.version) || 0;
    const compared = live && { ...position!, source: live, timeoutMs: cluster!.timeoutMs };
    const reports = isNewest ? await reportsOf(workspace, stored, compared) : [];
    if (isNewest) {
      const running = { ...position, nowMs: host.clock.wallMs() };
      const candidates = preferOwn(timelines, reports);
      const { timeline, report } = await currentTimeline(archive, candidates, running);
      const mustCatchUp =
        position !== undefined && position.clusterId === report.clusterId && maxAgeMs === undefined;
      const isBehind = mustCatchUp && report.newestRestorable!.revision < position.revision;
      timelines = [isBehind ? await awaitRevision(workspace, report, position.revision) : timeline];
    }
    const plan = await planRestore(workspace, timelines, at);
    const report = await inspectTimeline(archive, plan.timeline);
    if (maxAgeMs !== undefined) checkAge(report, host.clock.wallMs(), maxAgeMs);
    const lost = reports.filter(live === undefined ? isLost : ({ lostBy }) => lostBy !== undefined);
    const losses = await lossesText(call, archive, position ?? report, lost);
    if (position === undefined) for (const loss of losses) call.err(`warning: ${loss}\n`);
    const damage = [
      ...(flags.bool("all") ? await findDamage(archive, plan.timeline) : []),
      ...(flags.bool("all") || isNewest ? holesText(plan.timeline) : []),
      ...(position === undefined ? [] : losses),
    ];
    if (damage.length > 0) throw new Error(damage.join("\n"));
    await using etcd = cluster && connectWith(cluster.access);
    const running = etcd && { ...position!, members: await liveMembers(etcd, cluster!.timeoutMs) };
    const progress = new ProgressLine();
    const context = { ...workspace, users, progress: (text: string) => progress.show(text) };
    const again = async (timeline: Timeline): Promise<Verified> =>
      await verifyBackup(context, await planRestore(workspace, [timeline], at), running);
    const verified = await verifyBackup(context, plan, running)
      .then((first) =>
        maxAgeMs === undefined
          ? awaitUsers(workspace, report, { authVersion, verify: again }, first)
          : first,
      )
      .finally(() => progress[Symbol.dispose]());
    const lacksUsers = authVersion === 0 ? undefined : verified.authVersion < authVersion;
    const behind =
      position && isNewest ? Math.max(0, position.revision - verified.revision) : undefined;
    if (isJson(call)) {
      const json = { ...jsonOf(verified, report, behind), usersBehind: lacksUsers };
      return call.out(`${JSON.stringify(json)}\n`);
    }
    printResult(call, verified);
    if (behind !== undefined && behind > 0)
      call.out(`the cluster is ${counted(behind, "revision")} ahead\n`);
    if (lacksUsers === true) call.out("the cluster has newer users, roles or auth\n");
    call.err(`timeline ${report.id}: ${timelineText(report)}\n`);
  });

/** Reports on the timelines. With a running cluster, the reports say which ones its copies have written. */
async function reportsOf(
  { archive, host }: Workspace,
  timelines: readonly Timeline[],
  cluster: { clusterId: string; source: Source; timeoutMs: number } | undefined,
): Promise<readonly TimelineReport[]> {
  const reports = await inspectTimelines(archive, timelines);
  if (cluster === undefined) return reports;
  const context = { ...cluster, archive, host };
  return await relateToCluster(archive, reports, cluster.clusterId, async () => context);
}

const lossesText = async (
  call: Call,
  archive: Archive,
  cluster: { clusterId: string | undefined },
  lost: readonly TimelineReport[],
): Promise<string[]> =>
  (await readDataLosses(archive))
    .filter(({ clusterId }) => clusterId === cluster.clusterId)
    .filter(({ timeline }) => lost.some(({ id }) => id === timeline))
    .map(
      ({ timeline }) =>
        `the cluster has lost writes that timeline ${timeline} contains; ` +
        `restore that timeline, or run ${suggestedCommand(call, ["quorate", "backup", "acknowledge", timeline])}`,
    );

/** Returns only the timeline that the running cluster writes, if that is known and `--timeline` allows it. */
function preferOwn(
  timelines: readonly Timeline[],
  reports: readonly TimelineReport[],
): readonly Timeline[] {
  const ownId = reports.find(({ isOwn }) => isOwn === true)?.id;
  const own = timelines.filter(({ id }) => id === ownId);
  return own.length > 0 ? own : timelines;
}

/** The timeline that was written last, of the given cluster if it has one. */
async function currentTimeline(
  archive: Archive,
  timelines: readonly Timeline[],
  { clusterId, nowMs }: { clusterId?: string; nowMs: number },
): Promise<{ timeline: Timeline; report: TimelineReport }> {
  const reports = withoutOvertakenSaves(await inspectTimelines(archive, timelines));
  const all = reports.map((report) => ({
    timeline: timelines.find(({ id }) => id === report.id)!,
    report,
  }));
  const own = all.filter(({ report }) => clusterId !== undefined && report.clusterId === clusterId);
  const candidates = own.length > 0 ? own : all;
  const last = candidates.at(-1)!;
  const isReplaced = ({ lostBy, lastRevision, lastWriteMs }: TimelineReport): boolean =>
    (lostBy !== undefined || lastRevision === 1) && lastWriteMs <= last.report.firstWriteMs;
  // A timeline that was still written after this one began belongs to another running cluster.
  const concurrent = candidates.filter(
    ({ timeline, report }) =>
      timeline !== last.timeline &&
      !isReplaced(report) &&
      isBeingWritten(report, nowMs) &&
      (report.clusterId !== last.report.clusterId ||
        report.lastWriteMs > last.timeline.objects[0]!.timeMs),
  );
  if (concurrent.length === 0) return last;
  const choices = await choicesText(
    archive,
    [...concurrent, last].map(({ timeline }) => timeline),
  );
  throw new Error(
    `several timelines were written in the last few minutes; choose one with --timeline:${choices}`,
  );
}

const jsonOf = (
  verified: Verified,
  report: TimelineReport,
  revisionsBehind: number | undefined,
) => ({
  timeline: report.id,
  revision: verified.revision,
  time: timeText(verified.timeMs),
  keys: verified.keys,
  leases: verified.leases,
  users: verified.users,
  authEnabled: verified.isAuthEnabled,
  changes: verified.changes,
  matches: verified.matches,
  members: verified.members,
  uncomparedMembers: verified.uncomparedMembers,
  clusterId: verified.clusterId,
  revisionsBehind,
  warning: verified.warning,
});

function printResult(call: Call, verified: Verified): void {
  const { keys, leases, users, isAuthEnabled, matches, warning, members, uncomparedMembers } =
    verified;
  for (const member of uncomparedMembers) call.err(`warning: ${uncomparedText(member)}\n`);
  if (warning !== undefined) call.err(`warning: ${warning}\n`);
  call.out(`restored ${pointText(verified)} in a scratch folder\n`);
  call.out(
    `keys: ${keys}, leases: ${leases}, users: ${users}, auth ${isAuthEnabled ? "enabled" : "off"}\n`,
  );
  for (const { hash, revision, isLive } of matches)
    call.out(
      `HashKV ${hash} at revision ${revision} matches the ${isLive ? "running cluster" : "recorded one"}\n`,
    );
  if (members.length + uncomparedMembers.length > 1)
    call.out(`members that match: ${members.join(", ")}\n`);
  if (matches.length === 0)
    call.out("no HashKV was recorded for this moment; compare with --live\n");
}

/** All voters, also those that the endpoints leave out. A learner refuses HashKV. */
async function liveMembers(etcd: Etcd, timeoutMs: number): Promise<LiveMember[]> {
  const voters = (await seenMembers(etcd, timeoutMs)).filter(({ member }) => !member.isLearner);
  const members = voters.map(({ member, endpoint, status }) => ({
    name: nameOf(member),
    async hash(revision: number) {
      if (status === undefined) throw new Error(`it does not respond at ${endpoint ?? "any URL"}`);
      for (let [reached, waitedMs] = [status.revision, 0]; reached < revision; waitedMs += pollMs) {
        if (waitedMs >= timeoutMs) throw new Error(`it is only at revision ${reached}`);
        await nextPoll();
        reached = (await etcd.maintenance.status({ endpoint: endpoint! })).revision;
      }
      const { hash, compactRevision } = await etcd.maintenance
        .hashKv(revision, { endpoint: endpoint!, timeoutMs: hashTimeoutMs(status.databaseBytes) })
        .catch((error: unknown) => {
          throw isCompacted(error) ? new Error(`it has compacted revision ${revision}`) : error;
        });
      return { hash, compactRevision, revision };
    },
  }));
  return members.toSorted((a, b) => a.name.localeCompare(b.name));
}
