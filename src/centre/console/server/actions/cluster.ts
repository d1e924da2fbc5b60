// Changes to members and their space, and the snapshot.
import * as v from "valibot";
import { id64FromHex } from "../../../../base/index.ts";
import { totalSize } from "../../../operations/index.ts";
import { planRecovery } from "../../../../admin/space/index.ts";
import { type SeenMember, seenMembers } from "../../../../admin/members/index.ts";
import { arg, checked, type Parsed } from "../arguments.ts";
import type { Context } from "../context.ts";
import type { Task } from "./task.ts";

const memberShape = v.object({
  id: arg.text,
});
export type MemberArguments = Parsed<typeof memberShape>;

/**
 * The page sends member ids, never addresses. So the console connects only to URLs that the cluster
 * lists. It waits for a member that is down only as long as the Cluster page does.
 */
async function endpointOf(
  { etcd }: Context,
  what: string,
  matches: (seen: SeenMember) => boolean,
): Promise<string> {
  const endpoint = (await seenMembers(etcd)).find(
    (seen) => seen.status !== undefined && matches(seen),
  )?.endpoint;
  if (endpoint === undefined) throw new Error(`The ${what} is not responding.`);
  return endpoint;
}

async function moveLeader(context: Context, { id }: MemberArguments): Promise<Task> {
  const endpoint = await endpointOf(context, "leader", ({ isLeader }) => isLeader);
  return {
    kind: "task",
    recipe: {
      endpoint,
      etcdctl: ["move-leader", id],
      gateway: ["maintenance/transfer-leadership", { targetID: id64FromHex(id) }],
      typescript: `await etcd.maintenance.moveLeader(0x${id}n, ${JSON.stringify({ endpoint })});`,
    },
    run: () => context.etcd.maintenance.moveLeader(id64FromHex(id), { endpoint }),
  };
}

async function defragment(context: Context, { id }: MemberArguments): Promise<Task> {
  const endpoint = await endpointOf(
    context,
    "member",
    ({ member }) => member.id === id64FromHex(id),
  );
  return {
    kind: "task",
    warnings: ["A member running Go's etcd does not respond to requests during defragmentation."],
    recipe: {
      endpoint,
      etcdctl: ["defrag"],
      gateway: ["maintenance/defragment", {}],
      typescript: `await etcd.maintenance.defragment(${JSON.stringify({ endpoint })});`,
    },
    run: () => context.etcd.maintenance.defragment({ endpoint }),
  };
}

const addLearner = checked(v.object({ peerUrl: arg.text }), ({ etcd }, { peerUrl }): Task => ({
  kind: "task",
  steps: [
    "add the learner here",
    "start it with --initial-cluster-state=existing",
    "promote it when it has caught up",
  ],
  recipe: {
    etcdctl: ["member", "add", "NAME", "--learner", `--peer-urls=${peerUrl}`],
    gateway: ["cluster/member/add", { peerURLs: [peerUrl], isLearner: true }],
    typescript: `await etcd.cluster.add(${JSON.stringify([peerUrl])}, { isLearner: true });`,
  },
  run: () => etcd.cluster.add([peerUrl], { isLearner: true }),
}));

const memberChange = (verb: "promote" | "remove", { etcd }: Context, id: string): Task => ({
  kind: "task",
  recipe: {
    etcdctl: ["member", verb, id],
    gateway: [`cluster/member/${verb}`, { ID: id64FromHex(id) }],
    typescript: `await etcd.cluster.${verb}(0x${id}n);`,
  },
  run: () => etcd.cluster[verb](id64FromHex(id)),
});

async function removeMember(context: Context, { id }: MemberArguments): Promise<Task> {
  const { etcd, signal } = context;
  const statuses = await Promise.allSettled(
    etcd.endpoints.map((endpoint) =>
      etcd.maintenance.status({ endpoint, timeoutMs: 2000, signal }),
    ),
  );
  const reachesOthers = statuses.some(
    (status) => status.status === "fulfilled" && status.value.memberId !== id64FromHex(id),
  );
  const warnings = ["The member will stop, and cannot rejoin with its existing data."];
  if (!reachesOthers)
    warnings.push("This console is connected to no other member, so this page will stop working.");
  return { ...memberChange("remove", context, id), warnings };
}

const alarmShape = v.object({ ...memberShape.entries, alarm: v.picklist(["NOSPACE", "CORRUPT"]) });

const disarm = checked(alarmShape, ({ etcd }, { id, alarm }): Task => ({
  kind: "task",
  warnings: ["The alarm will be raised again unless its cause has been fixed."],
  recipe: {
    etcdctl: ["alarm", "disarm"],
    gateway: ["maintenance/alarm", { action: "DEACTIVATE", memberID: id64FromHex(id), alarm }],
    typescript: `await etcd.maintenance.disarm({ memberId: 0x${id}n, alarm: "${alarm}" });`,
  },
  run: () => etcd.maintenance.disarm({ memberId: id64FromHex(id), alarm }),
}));

const recoverShape = v.object({ keep: v.optional(arg.text, ""), at: arg.optionalNumber });

const recover = checked(recoverShape, async (context, args): Promise<Task> => {
  if (!/^\d*$/.test(args.keep)) throw new Error("Enter how many revisions to keep: 0 or more.");
  const keep = args.keep === "" ? undefined : Number(args.keep);
  const at = args.at ?? (await context.etcd.maintenance.status()).revision;
  const timeoutMs = context.access.commandTimeoutMs;
  const steps = await planRecovery(context.etcd, { totalSize, keep, at, timeoutMs });
  const forgets = steps.some(({ mayDiscardHistory }) => mayDiscardHistory);
  return {
    kind: "task",
    at,
    warnings: forgets
      ? ["Changes in the compacted history can no longer be viewed or undone."]
      : [],
    steps: steps.map(({ what }) => what),
    recipe: { quorate: ["space", "recover", ...(keep === undefined ? [] : [`--keep=${keep}`])] },
    async *run() {
      for (const step of steps)
        yield { stepResult: [step.what, await step.run()].filter(Boolean).join(": ") };
    },
  };
});

async function snapshot(context: Context): Promise<Task> {
  const { maintenance } = context.etcd;
  const endpoint = await endpointOf(context, "cluster", ({ member }) => !member.isLearner);
  return {
    kind: "task",
    warnings: ["The file contains every key and every password hash. Keep it safe."],
    recipe: {
      endpoint,
      etcdctl: ["snapshot", "save", "snapshot.db"],
      gateway: ["maintenance/snapshot", {}],
      typescript: 'await pipeline(etcd.maintenance.snapshot(), createWriteStream("snapshot.db"));',
    },
    async *run() {
      // A browser shows no reason for a failed download. So read the first piece now, to report a missing
      // permission.
      const trial = maintenance.snapshot({ endpoint });
      await trial.next();
      await trial.return();
      const time = new Date(context.clock.wallMs()).toISOString().replaceAll(/[:-]|\.\d+/g, "");
      yield {
        link: context.downloads.offer({
          fileName: `snapshot-${time}.db`,
          contents: () => maintenance.snapshot({ endpoint }),
        }),
      };
    },
  };
}

export const clusterActions = {
  addLearner,
  defragment: checked(memberShape, defragment),
  disarm,
  moveLeader: checked(memberShape, moveLeader),
  promote: checked(memberShape, (context, { id }) => memberChange("promote", context, id)),
  recover,
  removeMember: checked(memberShape, removeMember),
  snapshot,
};
