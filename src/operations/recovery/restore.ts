// The cluster begins again from its backup. With the autopilot one member is restored, and the others join it.
// Without, each member is restored to the same moment and with the same bump, which gives them one cluster id.
import {
  type Archive,
  bumpNote,
  chooseBump,
  collisionText,
  hasPeerUrl,
  inspectTimeline,
  inspectTimelines,
  type Moment,
  type Plan as MomentPlan,
  peerUrlsText,
  pointText,
  resolveMoment,
  restoreCluster,
  type RestoreContext,
  type TimelineReport,
  timelineText,
  timeText,
  type UsersChoice,
} from "../../backup/index.ts";
import { parseInitialCluster } from "../../io/initial-cluster/index.ts";
import { isRunning, namesOf, peerText, refuse, run } from "../machine/index.ts";
import type { LocalMember } from "./local-member.ts";
import {
  asideText,
  beside,
  clearStaging,
  clusterIdIn,
  isStaged,
  moveAside,
  placeStaged,
  prepareFolders,
  revisionIn,
  stagingOf,
} from "./member-data.ts";
import { isWrittenElsewhere, refusePartition } from "./partition.ts";
import { type Case, type Plan, type Proposal, type Situation, systemctl } from "./recover.ts";

/** Runs `work` with the open store. `scratchFolder` counts unless the operator has named one. */
export type WithStore = <Result>(
  options: { scratchFolder?: string },
  work: (context: RestoreContext & { readonly archiveWithoutRetries: Archive }) => Promise<Result>,
) => Promise<Result>;

export interface RestoreWish {
  readonly at: Moment;
  /** Empty leaves it open. */
  readonly timeline: string;
  readonly users: UsersChoice | undefined;
  readonly withStore: WithStore;
  readonly say: (line: string) => void;
}

interface Options extends RestoreWish {
  readonly command: string;
  /** The flags that name another store than the member's, each after a space. */
  readonly storeWords: string;
  readonly lost: readonly string[];
  /** Restores the newest moment although this member's own data is newer. */
  readonly acceptsLoss: boolean;
  /** The bump that the first member has chosen. */
  readonly bump: number | undefined;
}

interface Details {
  readonly timeline: string;
  readonly at: Moment;
  readonly revision: number;
  readonly bump: number;
  /** That of the restored cluster, once it is built. */
  clusterId?: string | undefined;
}

export const peerUrlsOf = (member: LocalMember): string[] =>
  [...parseInitialCluster(member.config.initialCluster).values()].flat();

/** Such as "revision 42 (2026-03-01T14:30:00Z) of timeline …". */
export function momentText({ timeline, target, at }: MomentPlan): string {
  const newest = timeline.newestRestorable();
  const isNewest = at.timeMs === undefined && newest?.revision === target.revision;
  const point = isNewest ? newest : target;
  return `${Number.isFinite(point.timeMs) ? pointText(point) : `revision ${point.revision}`} of timeline ${timeline.id}`;
}

export const restore = (options: Options): Case<Details> => ({
  command: options.command,
  commitState: ({ clusterId }, member) =>
    clusterId !== undefined && clusterIdIn(member) === clusterId ? "done" : undefined,
  isUndone: ({ clusterId }, member) => clusterIdIn(member) !== clusterId,

  async propose(situation) {
    const done = situation.finished && whyDone(situation, situation.finished);
    if (done !== undefined) return done;
    checkOthers(situation, options);
    return await choose(situation, options);
  },

  steps: (member, { aside, details }) => [
    {
      name: "build",
      text: `restore revision ${details.revision} into ${stagingOf(member).dataDirectory}`,
      run: () => build(member, details, options),
    },
    {
      // A reboot may have started the member again, so a later run repeats all of this step.
      name: "commit",
      text: `stop the member, move its files to ${asideText(member, aside)}, and put the restored ones in their place`,
      async run() {
        await run("systemctl", "stop", "etcd");
        moveAside(member, aside);
        await placeStaged(member);
      },
    },
    member.hasAutopilot
      ? systemctl("start", "start it as a cluster of one, and wait until it serves", "start")
      : systemctl(
          "start",
          `start it as a member of ${member.config.initialCluster}`,
          "start",
          "--no-block",
        ),
  ],

  next({ config, hasAutopilot }, { details: { timeline, at, revision, bump } }, { others }) {
    const result = `${config.name} has restored revision ${revision}; ${bumpNote(revision + bump)}.`;
    if (others.length === 0) return [result];
    if (hasAutopilot)
      return [
        result,
        `On ${namesOf(others)}, run:`,
        "  quorate recover disk",
        "On a new machine, run quorate install in its place.",
      ];
    const moment = at.timeMs === undefined ? revision : timeText(at.timeMs);
    const users = options.users === undefined ? "" : ` --users ${options.users}`;
    return [
      result,
      "The cluster serves when most members are restored. Run this on each other machine, with any further flags of the store that you gave here:",
      `  quorate recover restore --timeline ${timeline} --at ${moment} --bump-revision ${bump}${users}${options.storeWords}`,
    ];
  },
});

/** Tells the same command, typed twice, from a second loss. */
function whyDone(
  { member, self }: Situation<Details>,
  { begun, details }: Plan<Details>,
): string | undefined {
  if (clusterIdIn(member) !== details.clusterId) return undefined;
  const text = `This restore was done at ${begun}, and ${self.name} holds its data. To restore a second time, add --again`;
  if (!isRunning(self)) refuse(text);
  return self.hasLeader || self.revision <= details.revision + details.bump
    ? `${text}.`
    : undefined;
}

/** A member that goes on with the old data would serve beside the restored one. */
function checkOthers({ member, others }: Situation<Details>, { lost, bump }: Options): void {
  const stranger = lost.find((name) => !others.some((one) => one.name === name));
  if (stranger !== undefined)
    refuse(`--lost takes ${namesOf(others) || "the other members"}; not "${stranger}"`);
  if (bump !== undefined && member.hasAutopilot)
    refuse(
      "with the autopilot, only one member is restored, and chooses the bump. On the others, run quorate recover disk",
    );
  // The first member has checked this, and runs with the restored data now.
  if (bump !== undefined) return;
  const withData = others.filter(({ kind }) => ["running", "split", "unknown"].includes(kind));
  if (withData.length > 0)
    refuse(
      ...withData.map((peer) => `${peerText(peer)}.`),
      `To give up that data, first run systemctl stop etcd on ${namesOf(withData)}. To join it, as after a restore there, run quorate recover disk`,
    );
  const silent = others.filter(({ kind, name }) => kind === "silent" && !lost.includes(name));
  if (silent.length > 0)
    refuse(
      `${namesOf(silent)} may serve behind a network partition. If they are gone for good, give --lost ${[...lost, ...silent.map(({ name }) => name)].join()}`,
    );
}

function choose(situation: Situation<Details>, options: Options): Promise<Proposal<Details>> {
  const { member, self, interrupted, found } = situation;
  return options.withStore({}, async (context) => {
    const stored = await context.archive.timelines();
    const reports = await inspectTimelines(context.archive, stored);
    if (
      options.bump === undefined &&
      (await isWrittenElsewhere(context.archive, reports, situation))
    )
      refusePartition(situation);
    const recorded = interrupted?.details;
    const isNewest = options.at.revision === undefined && options.at.timeMs === undefined;
    const { timeline, at } = recorded ?? options;
    const plan = await resolveMoment(context, stored, {
      timeline,
      at: isNewest ? {} : at,
      peerUrls: peerUrlsOf(member),
    });
    const { revision } = plan.target;
    // The store may be a spare one, which has not seen the revisions of an earlier restore.
    const seen = isRunning(self) ? self.revision : await revisionIn(member);
    const bump =
      recorded?.bump ??
      options.bump ??
      chooseBump(stored, revision, context.host.clock.wallMs(), seen);
    const collision =
      options.bump === undefined ? collisionText(stored, revision + bump) : undefined;
    if (recorded !== undefined && (recorded.revision !== revision || collision !== undefined))
      refuse("the backup has gone on since the unfinished plan was made. Add --again to plan anew");
    found(`the backup has ${momentText(plan)}`);
    const report = await inspectTimeline(context.archive, plan.timeline);
    checkTimeline(situation, report, options, seen === undefined ? 0 : seen - revision);
    const own =
      seen !== undefined && seen > revision
        ? [
            `${self.name} itself has revision ${seen}, which stays in the files that are moved aside.`,
          ]
        : [];
    const details = recorded ?? {
      timeline: timeline.includes("/") ? timeline : plan.timeline.id,
      at: at.timeMs === undefined ? { revision } : at,
      revision,
      bump,
    };
    return {
      details,
      lost: [
        `All writes after revision ${revision}, and the history for undo and watches.`,
        ...own,
        ...(plan.warning === undefined ? [] : [plan.warning]),
      ],
      ...(interrupted && { done: isStaged(member) ? interrupted.done : [] }),
    };
  });
}

/** `aheadRevisions` is how far this member's own data goes beyond the restored moment. */
function checkTimeline(
  { member, self, found }: Situation<Details>,
  report: TimelineReport,
  { at, timeline, acceptsLoss }: Options,
  aheadRevisions: number,
): void {
  const urls = peerUrlsOf(member);
  found(`that is of ${timelineText(report)}, ${peerUrlsText(report, urls)}`);
  if (report.peerUrls !== undefined && !hasPeerUrl(report, urls))
    found("warning: that cluster had other addresses than this one, so it may be another cluster");
  if (at.revision !== undefined || at.timeMs !== undefined) return;
  if (report.lacksKey === true)
    refuse(`that timeline cannot be restored with this member's backup key: ${report.unreadable}`);
  const isOwnNewer = aheadRevisions > 0 && clusterIdIn(member) === report.clusterId;
  if (isOwnNewer && timeline === "" && !acceptsLoss)
    refuse(
      `${self.name} has ${aheadRevisions} revisions that the backup lacks. To keep them, start the members, or run quorate recover quorum here.`,
      "To restore all the same, add --accept-loss",
    );
}

async function build(
  member: LocalMember,
  details: Details,
  { withStore, users, say }: Options,
): Promise<void> {
  const { config, hasAutopilot } = member;
  const peerUrls = config.advertisePeerUrls.map(({ text }) => text);
  const initialCluster = hasAutopilot
    ? peerUrls.map((url) => `${config.name}=${url}`).join()
    : config.initialCluster;
  const scratchFolder = beside(member, "scratch.tmp").dataDirectory;
  await prepareFolders(member);
  try {
    const restored = await withStore({ scratchFolder }, async (context) => {
      const plan = await resolveMoment(context, await context.archive.timelines(), details);
      const members = [{ name: config.name, peerUrls, ...stagingOf(member) }];
      return await restoreCluster({ ...context, users }, plan, {
        initialCluster,
        members,
        revisionBump: details.bump,
      });
    });
    say(`restored ${pointText(restored)}`);
    if (restored.warning !== undefined) say(`warning: ${restored.warning}`);
  } catch (error) {
    clearStaging(member);
    throw error;
  }
  details.clusterId = clusterIdIn(stagingOf(member));
}
