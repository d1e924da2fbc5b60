// A member gives up its own data, and gets the cluster's from the others.
import {
  isRunning,
  namesOf,
  type Peers,
  refuse,
  type RunningPeer,
  run,
  servingWithout,
} from "../machine/index.ts";
import type { LocalMember } from "./local-member.ts";
import { asideText, clusterIdIn, hasFiles, moveAside, prepareFolders } from "./member-data.ts";
import { addFlags, removeFlags, settingsFileOf } from "./one-start.ts";
import { type Case, systemctl } from "./recover.ts";

interface Details {
  /** The members as the cluster lists them, for a member without the autopilot. */
  readonly initialCluster?: string | undefined;
  /** The other side serves only when all of this side are empty, so the start cannot be waited for. */
  readonly waitsForSide: boolean;
  /** The member is getting its data already. */
  readonly isJoining: boolean;
}

export const lostDisk = (): Case<Details> => ({
  command: "quorate recover disk",

  async propose({ member, interrupted, isAgain, ...peers }) {
    const { self, others } = peers;
    const isSound = !isAgain && isSoundMember(member, peers);
    if (isSound && isRunning(self) && self.isReady)
      return `${self.name} serves with its cluster's data, so there is nothing to do. To replace that data all the same, add --again.`;
    const isAdmissible =
      !isAgain &&
      self.kind === "empty" &&
      hasFiles(member) &&
      others.some((one) => isRunning(one) && one.hasLeader);
    if (isSound || isAdmissible)
      return { details: { waitsForSide: false, isJoining: true }, lost: [] };
    const serving = servingWithout(peers) ?? awaiting(member, peers);
    const opposed = others.filter(
      (one) => one.kind === "split" && one.otherSide.includes(self.name),
    );
    if (serving === undefined) checkOtherSide(peers, opposed.length > 0);
    const rival = others
      .filter(isRunning)
      .find((one) => one.hasLeader && one.clusterId !== serving?.clusterId);
    if (rival !== undefined)
      refuse(
        `${rival.name} and ${serving?.name} are of different clusters. First run systemctl stop etcd on every machine of the one that you give up`,
      );
    const initialCluster = member.hasAutopilot ? undefined : listFor(member, serving!);
    const lost = hasFiles(member)
      ? `Writes that only ${self.name} has, if there are any. They stay in the files that are moved aside.`
      : "Nothing.";
    return {
      details: { initialCluster, waitsForSide: serving === undefined, isJoining: false },
      lost: [lost],
      ...(interrupted && { done: [] }),
    };
  },

  steps,

  next: ({ config }, { details }) => [
    details.waitsForSide
      ? `${config.name} waits. The other side serves again when you have run this on every machine of this side.`
      : `${config.name} serves. Check the cluster with quorate doctor.`,
  ],
});

const steps: Case<Details>["steps"] = (
  member,
  { aside, details: { initialCluster, waitsForSide, isJoining } },
) => {
  const start = waitsForSide
    ? systemctl("start", "start the member", "start", "--no-block")
    : systemctl("start", "start the member, and wait until it has the data and serves", "start");
  if (isJoining) return [start];
  const empty = [
    systemctl("stop", "stop the member", "stop"),
    {
      name: "commit",
      text: `move its files, if it has any, to ${asideText(member, aside)}`,
      async run() {
        moveAside(member, aside);
        await prepareFolders(member);
      },
    },
  ];
  if (initialCluster === undefined) return [...empty, start];
  const flags = { "initial-cluster-state": "existing", "initial-cluster": initialCluster };
  const join = {
    name: "join",
    text: "start it once with --initial-cluster-state=existing, and wait until it serves",
    run: () => addFlags(member, flags).then(() => run("systemctl", "start", "etcd")),
  };
  return [
    ...empty,
    join,
    {
      name: "unset",
      text: `take that flag out of ${settingsFileOf(member)}`,
      run: () => removeFlags(member),
    },
  ];
};

/** The member has its files, and shares a leader with another member that lists it. */
const isSoundMember = (member: LocalMember, { self, others }: Peers): boolean =>
  isRunning(self) &&
  self.hasLeader &&
  clusterIdIn(member) === self.clusterId &&
  others
    .filter(isRunning)
    .some(
      ({ hasLeader, clusterId, members }) =>
        hasLeader && clusterId === self.clusterId && members.some(({ name }) => name === self.name),
    );

/** Without the autopilot, a cluster that `member add` has grown to two has no leader until this member runs. */
const awaiting = (
  { hasAutopilot }: LocalMember,
  { self, others }: Peers,
): RunningPeer | undefined =>
  hasAutopilot
    ? undefined
    : others
        .filter(isRunning)
        .find(({ members }) =>
          members.some(({ name, peerUrls }) => name === "" && peerUrls.includes(self.url)),
        );

/** No cluster serves without this member. That is right only for a side of a split that is given up. */
function checkOtherSide({ self, others }: Peers, isOpposed: boolean): void {
  if (!isOpposed)
    refuse(
      `no quorum of the other members serves, so ${self.name} could not get its data back, and its own may be needed.`,
      "Start the others. If most are gone for good, run quorate recover quorum on a survivor, or quorate recover restore",
    );
  const running = others.filter(isRunning);
  if (running.length > 0)
    refuse(`to give up this side, first run systemctl stop etcd on ${namesOf(running)}`);
}

function listFor({ config }: LocalMember, { members }: RunningPeer): string {
  const urls = config.advertisePeerUrls.map(({ text }) => text);
  const own = members.find(({ peerUrls }) => peerUrls.some((url) => urls.includes(url)));
  if (own === undefined)
    refuse(
      "this cluster has no autopilot, and does not list this member. First run this on your workstation:",
      `  etcdctl member add ${config.name} --peer-urls ${urls.join()}`,
    );
  const nameOf = (one: (typeof members)[number]): string =>
    one === own ? config.name : one.name || one.id.toString(16);
  return members.flatMap((one) => one.peerUrls.map((url) => `${nameOf(one)}=${url}`)).join();
}
