// A survivor becomes a cluster of its own, which the others then join.
import { inspectStore, type TimelineReport } from "../../backup/index.ts";
import { errorText } from "../../base/index.ts";
import { quorumOf } from "../../core/membership/index.ts";
import {
  isRunning,
  namesOf,
  type Peer,
  peerText,
  refuse,
  run,
  type RunningPeer,
} from "../machine/index.ts";
import { asideText, copyAside } from "./member-data.ts";
import { addFlags, hasAddedFlags, removeFlags, settingsFileOf } from "./one-start.ts";
import { isWrittenElsewhere, refusePartition } from "./partition.ts";
import { type Case, type Situation, systemctl } from "./recover.ts";
import type { WithStore } from "./restore.ts";

/** The survivor before it was stopped. JSON has no room for the members' ids, which nothing here needs. */
type Survivor = Omit<RunningPeer, "members"> & {
  readonly members: readonly { name: string; isLearner: boolean; peerUrls: readonly string[] }[];
};

interface Options {
  readonly lost: readonly string[];
  /** Forces although a backup or a learner has more, or the backup cannot be read. */
  readonly acceptsLoss: boolean;
  /** Undefined if the member has no backup. */
  readonly withStore: WithStore | undefined;
}

const reused =
  "Their revisions are used again, so restart the programs that watch keys or hold locks.";

export const lostQuorum = (options: Options): Case<Survivor> => ({
  command: `quorate recover quorum --lost ${options.lost.toSorted().join()}`,
  // The flag is added only while the member is stopped, so one that runs with it is being forced.
  commitState: (_survivor, member, { self }) =>
    hasAddedFlags(member) && self.kind !== "stopped" ? "begun" : undefined,

  async propose(situation) {
    const { member, self, others, interrupted, finished } = situation;
    if (finished !== undefined && isRunning(self) && self.hasLeader)
      return `${self.name} was forced at ${finished.begun}, and has a leader. There is nothing to do here.`;
    const led = [self, ...others].filter(isRunning).filter(({ hasLeader }) => hasLeader);
    if (led.length > 0)
      refuse(
        `the cluster has a quorum: ${namesOf(led)} can see a leader. Nothing needs to be forced.`,
        "For a member without data, run quorate recover disk on its machine",
      );
    const isResumed = interrupted !== undefined && self.kind === "stopped";
    const survivor = isResumed ? interrupted.details : survivorOf(self);
    if (survivor.isLearner)
      refuse(
        `${self.name} is a learner, and cannot be forced. Use a voter, or quorate recover restore`,
      );
    if (survivor.isForceSpent || (member.config.forceNewCluster && interrupted === undefined))
      refuse(
        `${self.name} has --force-new-cluster from an earlier time. Take it out of ${settingsFileOf(member)}, run systemctl restart --no-block etcd, and try again`,
      );
    checkOthers(survivor, others, options.lost);
    const ahead = others
      .filter(isRunning)
      .filter((one) => one.clusterId === survivor.clusterId && compare(one, survivor) > 0);
    const [newest] = ahead.filter(({ isLearner }) => !isLearner).toSorted((a, b) => compare(b, a));
    if (newest !== undefined)
      refuse(`${newest.name} has newer data than ${self.name}. Run this command on its machine`);
    const doubts = [
      ...ahead
        .filter(({ revision }) => revision > survivor.revision)
        .map(
          ({ name, revision }) =>
            `The learner ${name} has revision ${revision}, and cannot be forced.`,
        ),
      ...(await backupDoubts(survivor, options.withStore, situation)),
    ];
    if (doubts.length > 0 && !options.acceptsLoss)
      refuse(
        ...doubts,
        `${self.name} has revision ${survivor.revision}. Use quorate recover restore, or add --accept-loss to force it all the same`,
      );
    const lost = `Writes after revision ${survivor.revision}, if there were any. As in etcd, that includes those which are in the log of ${self.name}, but which it did not know to be committed.`;
    return {
      details: survivor,
      lost: [lost, reused, ...doubts],
      ...(isResumed && { done: interrupted.done }),
    };
  },

  steps,

  next,
});

const steps: Case<Survivor>["steps"] = (member, { aside }) => [
  systemctl("stop", "stop the member", "stop"),
  {
    name: "copy",
    text: `copy its files to ${asideText(member, aside)}`,
    run: () => copyAside(member, aside),
  },
  {
    name: "commit",
    text: "start it once with --force-new-cluster, which removes all other members",
    run: () =>
      addFlags(member, { "force-new-cluster": "true" }).then(() =>
        run("systemctl", "start", "etcd"),
      ),
  },
  {
    name: "unset",
    text: `take that flag out of ${settingsFileOf(member)}`,
    run: () => removeFlags(member),
  },
  systemctl("stop again", "stop it again", "stop"),
  systemctl("start", "start it without the flag, and wait until it serves", "start"),
];

const next: Case<Survivor>["next"] = ({ config, hasAutopilot }, _plan, { others }) => [
  `${config.name} serves. A lost member that returns with its data may form a second cluster, so bring each back like this.`,
  ...(hasAutopilot
    ? [
        `On ${namesOf(others)}, run:`,
        "  quorate recover disk",
        "On a new machine, run quorate install in its place.",
      ]
    : [
        "For one member after the other, run its line on your workstation, and then quorate recover disk on its machine:",
        ...others.map(({ name, url }) => `  etcdctl member add ${name} --peer-urls ${url}`),
      ]),
];

function survivorOf(self: Peer): Survivor {
  if (self.kind === "split")
    refuse(
      `${peerText(self)}.`,
      `It needs no force. To keep its data, stop ${self.otherSide.join(", ")} and run quorate recover disk there; ${self.name} then serves again`,
    );
  if (!isRunning(self)) {
    const advice =
      self.kind === "stopped"
        ? "Start it, so that it can tell how far its data goes: systemctl start --no-block etcd"
        : "Only a member that runs with its data can be forced";
    refuse(`${peerText(self)}.`, advice);
  }
  return {
    ...self,
    members: self.members.map(({ name, isLearner, peerUrls }) => ({ name, isLearner, peerUrls })),
  };
}

/** A forced member keeps what it knew to be committed, so that counts before the length of its log. */
const compare = (a: Survivor, b: Survivor): number =>
  (["revision", "commitIndex", "lastTerm", "lastIndex"] as const)
    .map((field) => (a[field] ?? NaN) - (b[field] ?? NaN))
    .find(Boolean) ?? 0;

/** Each other member must either say what it holds, or be named as lost. */
function checkOthers(survivor: Survivor, others: readonly Peer[], lost: readonly string[]): void {
  const stranger = lost.find((name) => !others.some((one) => one.name === name));
  if (stranger !== undefined)
    refuse(`--lost takes ${namesOf(others) || "the other members"}; not "${stranger}"`);
  const memberOf = ({ name, url }: Peer) =>
    survivor.members.find((one) => one.name === name || one.peerUrls.includes(url));
  for (const peer of others) {
    const isNamed = lost.includes(peer.name);
    if (peer.kind === "unknown" || peer.kind === "split" || (isRunning(peer) && isNamed))
      refuse(
        `${peerText(peer)}.`,
        "It is not lost while it answers. Bring it back, or run systemctl stop etcd there and name it in --lost",
      );
  }
  const unnamed = others.filter(
    (one) =>
      ["stopped", "silent"].includes(one.kind) &&
      memberOf(one) !== undefined &&
      !lost.includes(one.name),
  );
  if (unnamed.length > 0)
    refuse(
      `${namesOf(unnamed)} may have newer data, or may serve behind a network partition. Start every member that has data.`,
      `If they are gone for good, give --lost ${[...lost, ...unnamed.map(({ name }) => name)].join()}`,
    );
  const voters = survivor.members.filter(({ isLearner }) => !isLearner);
  const up = others
    .filter(isRunning)
    .filter((one) => one.clusterId === survivor.clusterId && memberOf(one)?.isLearner === false);
  if (up.length + 1 >= quorumOf(voters.length))
    refuse(
      `${up.length + 1} of ${voters.length} voters run with their data, which is a quorum. Wait for their election, or check the network and the certificates between them`,
    );
}

/** Returns why a restore may save more than a force. */
async function backupDoubts(
  survivor: Survivor,
  withStore: WithStore | undefined,
  situation: Situation<Survivor>,
): Promise<string[]> {
  const { found } = situation;
  if (withStore === undefined) {
    found("the member's settings name no backup, so none was compared");
    return [];
  }
  let reports: TimelineReport[];
  let isPartition: boolean;
  try {
    [reports, isPartition] = await withStore({}, async ({ archiveWithoutRetries: archive }) => {
      const all = await inspectStore(archive);
      return [all, await isWrittenElsewhere(archive, all, situation)] as const;
    });
  } catch (error) {
    return [`The backup may be newer, but cannot be read: ${errorText(error)}`];
  }
  if (isPartition) refusePartition(situation);
  const restorable = reports.filter(({ newestRestorable }) => newestRestorable !== undefined);
  const own = restorable.findLast(({ clusterId }) => clusterId === survivor.clusterId);
  const revision = own?.newestRestorable!.revision ?? 0;
  found(
    own === undefined
      ? "the store has no backup of this cluster"
      : `the backup restores revision ${revision}`,
  );
  const urls = survivor.members.flatMap(({ peerUrls }) => peerUrls);
  const later = restorable.filter(
    (one) => one !== own && one.lastWriteMs > (own?.lastWriteMs ?? 0),
  );
  return [
    ...(revision > survivor.revision
      ? [`The backup is newer: it restores revision ${revision}.`]
      : []),
    ...later.flatMap(({ id, clusterId, unreadable, peerUrls, newestRestorable }) => {
      if (clusterId === undefined)
        return `The backup may be newer, but timeline ${id} cannot be read: ${unreadable}`;
      const isSuccessor =
        peerUrls?.some((url) => urls.includes(url)) &&
        newestRestorable!.revision > survivor.revision;
      return isSuccessor
        ? `The backup is newer: timeline ${id} is of a later cluster at these addresses.`
        : [];
    }),
  ];
}
