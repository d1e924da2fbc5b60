// Decides whether the member may be restarted, and whether it has come back.
import { chosenMs } from "../../../server/autopilot/index.ts";
import {
  isRunning,
  onMachine,
  onWorkstation,
  type Peers,
  peerText,
  refusal,
  type Refusal,
  refuseWith,
  servingWithout,
  startWarning,
  throwRefusal,
  type UnitState,
  valueOf,
} from "../../machine/index.ts";
import type { Goal } from "../machine-file.ts";
import type { AwaitStep, InstallFacts, MemberFacts } from "./facts.ts";

const comebackMsMax = 120_000;
const startedAfterMs = 20_000;

export const phaseOf = ({ unit }: MemberFacts): UnitState["phase"] | "unknown" =>
  unit.state === "known" ? unit.value.phase : "unknown";

function selfText({ peers }: MemberFacts): string {
  if (peers.state === "known") return peerText(peers.value.self);
  return peers.state === "unknown" ? peers.reason : "the member was not asked";
}

/** The member's own response counts first. Without one, only systemd can show that it is down. */
function isServing(facts: MemberFacts): boolean | "unknown" {
  const self = facts.peers.state === "known" ? facts.peers.value.self : undefined;
  const phase = phaseOf(facts);
  if (self?.kind === "running") return self.hasLeader;
  if (self?.kind === "empty" || self?.kind === "split") return false;
  if (phase === "unknown") return self?.kind === "stopped" ? false : "unknown";
  return phase === "active" ? "unknown" : false;
}

export const isDisabled = ({ unit }: InstallFacts): boolean =>
  unit.state === "known" && unit.value.isDisabled === true;

export const isDown = (facts: MemberFacts): boolean =>
  ["stopped", "crashed"].includes(phaseOf(facts));

/** Why the member must not be started. Empty if it may be. */
export function reasonToStayDown(facts: InstallFacts): string[] {
  const peers = facts.peers.state === "known" ? facts.peers.value : undefined;
  const isHeld = isDisabled(facts) && isDown(facts);
  if (peers === undefined ? !isHeld : isRunning(peers.self)) return [];
  const own = valueOf(facts.lineage, "the member's autopilot file");
  const warning = peers === undefined ? [] : startWarning(peers, own);
  if (warning.length > 0) return warning;
  // Old members may serve at addresses that this machine cannot reach, or does not know.
  const isRecovered = own !== undefined && chosenMs(own) > 0;
  if (!isRecovered || !isHeld) return [];
  return [
    `${facts.name} holds recovered data, and its unit is disabled. If machines from before that recovery serve, starting it takes their data out of service.`,
    "If none do, or if you want that, run systemctl enable --now etcd here.",
  ];
}

/** Refuses a restart that could stop the cluster. Returns what a member with data must reach afterwards. */
export function checkRestart(facts: InstallFacts): Goal {
  const { name, flags } = facts;
  const peers = facts.peers.state === "known" ? facts.peers.value : undefined;
  const self = peers !== undefined && isRunning(peers.self) ? peers.self : undefined;
  if (flags.get("force-new-cluster") === "true" && !self?.isForceSpent)
    throwRefusal(
      refusal(
        [
          `${name} needs a restart, but its settings include --force-new-cluster, which would remove the other members.`,
          "Finish the recovery, or remove that setting, and then install again",
        ],
        [],
        { kind: "remove-force-setting" },
      ),
    );
  const [reason] = reasonToStayDown(facts);
  if (reason !== undefined)
    refuseWith(
      [reason, "Stop it, and install again:"],
      onMachine(name, "systemctl", "stop", "etcd"),
    );
  const serves = isServing(facts);
  if (serves === "unknown")
    refuseWith(
      [
        `the new settings need a restart, but it is unknown whether the cluster depends on ${name}:`,
        `  ${selfText(facts)}`,
        `If the doctor shows that the others have a quorum, or that ${name} does not serve, run systemctl stop etcd here and install again.`,
      ],
      onWorkstation("doctor"),
    );
  if (peers !== undefined && servingWithout(peers) !== undefined) return "serving";
  if (!serves) return "running";
  // A cluster of one or two stops for every restart.
  if (self!.members.filter(({ isLearner }) => !isLearner).length > 2) refuseWithoutQuorum(peers!);
  return "serving";
}

function refuseWithoutQuorum({ self, others }: Peers): never {
  throwRefusal(
    refusal(
      [
        `the new settings need a restart, but the cluster has no quorum without ${self.name}:`,
        ...others.map((peer) => `  ${peerText(peer)}`),
        "Bring the others back first. If a member is permanently lost, remove it with etcdctl member remove.",
      ],
      [onWorkstation("doctor")],
      { kind: "remove-lost-members" },
    ),
  );
}

function hasReached(goal: Goal, facts: MemberFacts): boolean {
  const self = facts.peers.state === "known" ? facts.peers.value.self : undefined;
  switch (self?.kind) {
    case "running":
      return goal !== "serving" || (self.hasLeader && (self.isReady || self.isLearner));
    case "empty":
      return goal !== "serving";
    case "split":
      return false;
    case "unknown":
      return (goal === "started" && self.isStarting === true) || phaseOf(facts) === "active";
    case "stopped":
    case "silent":
    case undefined:
      // systemd reports "active" when the member itself has said that it serves.
      return phaseOf(facts) === "active";
  }
}

/** Judges one observation of a member that was started `elapsedMs` ago. */
export function judgeComeback(
  { name, goal, oldPid }: AwaitStep,
  facts: MemberFacts,
  elapsedMs: number,
): "back" | "wait" | Refusal {
  const phase = phaseOf(facts);
  const journal = onMachine(name, "journalctl", "-u", "etcd", "-n", "50");
  const failure = `the files are installed, but ${name} ${goal === "started" ? "has not started" : "has not come back"}`;
  const warning = "Do not continue with the other machines.";
  if (phase === "crashed")
    return refusal(
      [
        `${failure}: its process exits. ${warning}`,
        "If a setting is wrong, correct it with quorate init --set, and install the new file here. The log shows the cause:",
      ],
      [journal],
    );
  const isOld =
    phase === "stopping" ||
    (oldPid !== 0 && facts.unit.state === "known" && facts.unit.value.pid === oldPid);
  // While systemd does not respond, the response may still be that of the old process.
  const isCertain = oldPid === 0 || phase !== "unknown";
  if (!isOld && isCertain && hasReached(goal, facts)) return "back";
  // A new member may be unable to reach its own address, for example behind NAT.
  if (!isOld && goal === "started" && phase === "starting" && elapsedMs >= startedAfterMs)
    return "back";
  if (elapsedMs < comebackMsMax) return "wait";
  return refusal(
    [
      `${failure} within ${comebackMsMax / 1000} seconds: ${selfText(facts)}. ${warning}`,
      "A large database can take longer. Run this install again to keep waiting, or look for the cause:",
    ],
    [
      journal,
      phase === "stopped" ? onMachine(name, "systemctl", "start", "etcd") : onWorkstation("doctor"),
    ],
  );
}
