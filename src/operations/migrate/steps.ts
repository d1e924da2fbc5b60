// The steps of each way, and of its way back.

export type Swap = "rolling" | "stopped" | "single";

const hold =
  "ETCD_QUORATE_HOLD_CLUSTER_VERSION=true (in a configuration file, quorate-hold-cluster-version: true)";

/** `minor` is the version that runs. From 3.7 there is no version to hold. */
export function stepsOf(swap: Swap, minor: string): { steps: string[]; wayBack: string[] } {
  const isOld = minor !== "3.7";
  const start = `start Quorate's etcd with the same user and settings${isOld ? `, and with ${hold}` : ""}`;
  const swapping = {
    rolling: [
      `on one member, followers first: stop etcd, and ${start}`,
      "wait until `etcdctl endpoint health --cluster` succeeds, and go on with the next member",
    ],
    stopped: ["stop the clients, and then all members", `on every member, ${start}`],
    single: [`stop etcd, and ${start}`],
  };
  const returning = {
    rolling: "one member at a time, stop Quorate",
    stopped: "stop the clients and all members",
    single: "stop Quorate",
  };
  const back = `${returning[swap]}, remove Quorate's own settings, and start the old etcd on the same directory`;
  return {
    steps: [
      "save a snapshot with `etcdctl snapshot save`, and keep the old programs",
      ...swapping[swap],
      "run `quorate doctor`",
      ...(isOld ? ["when you no longer need the way back, run `quorate migrate confirm`"] : []),
    ],
    wayBack: isOld
      ? [
          `until you confirm: ${back}`,
          minor === "3.6"
            ? "afterwards: first run `etcdctl downgrade enable 3.6`"
            : "afterwards: restore the snapshot, which loses later writes",
        ]
      : [back],
  };
}

export const lastSteps = [
  "run `quorate doctor`, which says whether the cluster version is still held",
];
