// What a member tells its peers about itself, as JSON on its peer port.
import * as v from "valibot";
import {
  type Id64,
  id64FromHex,
  id64Hex,
  type Immutable,
  peerUrls,
  zeroId,
} from "../../../base/index.ts";

export const reportPath = "/quorate/autopilot";
/** A POST here, with the member's id in X-Raft-To, announces its removal. It then drains its clients. */
export const drainPath = `${reportPath}/drain`;
/** The header in which a Raft request or a poll names the `runId` of its sender. */
export const runHeader = "X-Quorate-Run";
/** The header in which a poll names the `copyOfId` of its sender. */
export const copyHeader = "X-Quorate-Copy-Of";

/** What a member has reached at the recorded address of a run that polls it (runs.ts). */
export type Reached = "same-run" | "other-run" | "nobody" | "unknown";

const id = v.bigint();
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const texts = v.array(v.string());
const urls = v.pipe(
  texts,
  v.check((list) => peerUrls(list) !== undefined),
);

/** A member's id, and the addresses of a process that has it. */
export const claimSchema = v.object({ id, peerUrls: urls });
export type Claim = Immutable<v.InferOutput<typeof claimSchema>>;

/** A member as the cluster's membership records it. */
export const recordedMemberSchema = v.object({ id, name: v.string(), peerUrls: texts });
export type RecordedMember = Immutable<v.InferOutput<typeof recordedMemberSchema>>;

/** One member of --initial-cluster. */
const listedSchema = v.object({ name: v.string(), peerUrls: urls });
export type Listed = Immutable<v.InferOutput<typeof listedSchema>>;

/** The first voters of a new cluster. */
export const initialClusterSchema = v.object({
  clusterId: id,
  members: v.array(
    v.object({ ...listedSchema.entries, id, isLearner: v.boolean(), clientUrls: texts }),
  ),
});
export type InitialCluster = Immutable<v.InferOutput<typeof initialClusterSchema>>;

/** A start with --force-new-cluster. */
export const forkSchema = v.object({
  /** The forced member, and the time at which it began to serve. Together they identify the fork. */
  id,
  wallMs: count,
  /** The last entry that both sides share; 0 if it is not known. */
  index: count,
  /** A summary of the data at `index`, if it is known. */
  state: v.optional(v.string()),
});
export type Fork = Immutable<v.InferOutput<typeof forkSchema>>;

/** What `quorate recover restore` has replaced: any of these clusters, on any of these machines. */
export const restoreSchema = v.object({
  wallMs: count,
  /** In hex. */
  clusterIds: texts,
  peerUrls: texts,
});
export type Restore = Immutable<v.InferOutput<typeof restoreSchema>>;

/** A cluster and its data. The numbers of Go's etcd are unknown. */
const sideSchema = v.object({
  ...initialClusterSchema.entries,
  revision: v.optional(count),
  keyCount: v.optional(count),
});
export type Side = Immutable<v.InferOutput<typeof sideSchema>>;

/** Two sides with different data, as they were when a member of `own` stopped serving. */
export const splitSchema = v.object({
  own: sideSchema,
  other: sideSchema,
  /** An operator chose the other side. The member stays stopped even if that side loses its data. */
  isReplaced: v.optional(v.boolean()),
});
export type Split = Immutable<v.InferOutput<typeof splitSchema>>;

const clusterViewSchema = v.object({
  ...sideSchema.entries,
  /** 0 while none is known. */
  leaderId: id,
  /** The member has published itself and is not being repaired. */
  isReady: v.boolean(),
  /** The last entry of the member's log. Term and index are 0 while it has a leader. */
  lastTerm: count,
  lastIndex: count,
  /** The id of the member that requested this report, if that id was removed. Otherwise 0. */
  removedId: id,
});
export type ClusterView = Immutable<v.InferOutput<typeof clusterViewSchema>>;

const reportSchema = v.object({
  ...listedSchema.entries,
  token: v.string(),
  /** Sorted by name. */
  list: v.array(listedSchema),
  /** Names that were taken off this member's list. */
  dropped: texts,
  voters: count,
  rejoins: v.boolean(),
  /** The member has no log. It has never used `id`, and asks to be added under it. */
  isEmpty: v.boolean(),
  /** 0 while the member opens its files. */
  id,
  /** The disk holds the files of an earlier membership. */
  hasOldData: v.boolean(),
  /** The member runs with a --force-new-cluster that its next start would ignore. */
  isForceSpent: v.optional(v.boolean()),
  /** Set until the cluster that this member helps to bootstrap has served. */
  founding: v.optional(initialClusterSchema),
  /** The forced starts in this member's lineage, oldest first. */
  forks: v.array(forkSchema),
  /** The restore with which this member's cluster began. */
  restore: v.optional(restoreSchema),
  /** Set while the member does not run, because it may hold writes that another side lacks. */
  split: v.optional(splitSchema),
  /** The member was told to stop, and waits until the cluster can do without it. */
  isStopping: v.optional(v.boolean()),
  /** The member was told to stop, whether or not it waits. */
  isExiting: v.optional(v.boolean()),
  /** A random number that distinguishes this start of the member from any other, and from its copies. */
  runId: v.optional(id),
  /** The copies of members that this member remembers. */
  copies: v.optional(v.array(claimSchema)),
  /** Set if this process is a copy of that member, and does not run. `id` is then 0. */
  copyOfId: v.optional(id),
  /**
   * Set if the run that requested this report advertises its member's recorded address. A later
   * release may send another word.
   */
  reached: v.optional(v.custom<Reached>((value) => typeof value === "string")),
  /** The value of --quorate-autopilot-moved-from. */
  movedFrom: v.optional(texts),
  /** Set while the member runs. */
  cluster: v.optional(clusterViewSchema),
});
export type Report = Immutable<v.InferOutput<typeof reportSchema>>;

export const isListed = (list: readonly Listed[], name: string): boolean =>
  list.some((one) => one.name === name);

export const isListedAt = (list: readonly Listed[], { name, peerUrls: urls }: Listed): boolean =>
  list.some((one) => one.name === name && one.peerUrls.some((url) => urls.includes(url)));

export const hasMember = (cluster: InitialCluster | undefined, id: Id64): boolean =>
  cluster?.members.some((member) => member.id === id) === true;

export const serves = ({ cluster }: Report): boolean =>
  cluster !== undefined && cluster.isReady && cluster.leaderId !== zeroId;

export const listText = (list: readonly Listed[]): string =>
  list.flatMap(({ name, peerUrls: urls }) => urls.map((url) => `${name}=${url}`)).join(",");

/** Whether the member's own list names it. */
export const listsItself = ({ list, name }: Report): boolean => isListed(list, name);

export const encodeReport = (report: Report): string =>
  JSON.stringify(report, (_key, value: unknown) =>
    typeof value === "bigint" ? id64Hex(value) : value,
  );

const parsedIds = (key: string, value: unknown): unknown =>
  /^id$|Id$/.test(key) && typeof value === "string" && /^[0-9a-f]{1,16}$/.test(value)
    ? id64FromHex(value)
    : value;

/** Returns undefined unless the text is a complete report. Unknown fields are ignored. */
export function parseReport(text: string): Report | undefined {
  try {
    const parsed: unknown = JSON.parse(text, parsedIds);
    return v.is(reportSchema, parsed) ? parsed : undefined;
  } catch {
    return undefined;
  }
}
