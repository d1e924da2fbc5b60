// What a member tells its peers about itself, as JSON on its peer port.
import { type Id64, id64FromHex, id64Hex, peerUrls, zeroId } from "../../../base/index.ts";
import type { Member } from "../../../core/membership/index.ts";

export const reportPath = "/quorate/autopilot";
/** A POST here, with the member's id in X-Raft-To, announces its removal. It then drains its clients. */
export const drainPath = `${reportPath}/drain`;
/** The header in which a Raft request or a poll names the `runId` of its sender. */
export const runHeader = "X-Quorate-Run";
/** The header in which a poll names the `copyOfId` of its sender. */
export const copyHeader = "X-Quorate-Copy-Of";

/** What a member has reached at the recorded address of a run that polls it (runs.ts). */
export type Reached = "same-run" | "other-run" | "nobody" | "unknown";

/** A member's id, and the addresses of a process that has it. */
export interface Claim {
  readonly id: Id64;
  readonly peerUrls: readonly string[];
}

/** A member as the cluster's membership records it. */
export interface RecordedMember extends Claim {
  readonly name: string;
}

/** One member of --initial-cluster. */
export interface Listed {
  readonly name: string;
  readonly peerUrls: readonly string[];
}

/** The first voters of a new cluster. */
export interface InitialCluster {
  readonly clusterId: Id64;
  readonly members: readonly Member[];
}

/** A start with --force-new-cluster. */
export interface Fork {
  /** The forced member, and the time at which it began to serve. Together they identify the fork. */
  readonly id: Id64;
  readonly wallMs: number;
  /** The last entry that both sides share; 0 if it is not known. */
  readonly index: number;
  /** A summary of the data at `index`, if it is known. */
  readonly state?: string | undefined;
}

/** What `quorate recover restore` has replaced: any of these clusters, on any of these machines. */
export interface Restore {
  readonly wallMs: number;
  /** In hex. */
  readonly clusterIds: readonly string[];
  readonly peerUrls: readonly string[];
}

/** A cluster and its data. An earlier version and Go's etcd report no numbers. */
export interface Side extends InitialCluster {
  readonly revision?: number | undefined;
  readonly keyCount?: number | undefined;
}

/** Two sides with different data, as they were when a member of `own` stopped serving. */
export interface Split {
  readonly own: Side;
  readonly other: Side;
  /** An operator chose the other side. The member stays stopped even if that side loses its data. */
  readonly isReplaced?: boolean;
}

export interface ClusterView extends Side {
  /** 0 while none is known. */
  readonly leaderId: Id64;
  /** The member has published itself and is not being repaired. */
  readonly isReady: boolean;
  /** The last entry of the member's log. Term and index are 0 while it has a leader. */
  readonly lastTerm: number;
  readonly lastIndex: number;
  /** The id of the member that requested this report, if that id was removed. Otherwise 0. */
  readonly removedId: Id64;
}

export interface Report {
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly token: string;
  /** Sorted by name. */
  readonly list: readonly Listed[];
  /** Names that were taken off this member's list. */
  readonly dropped: readonly string[];
  readonly voters: number;
  readonly rejoins: boolean;
  /** The member has no log. It has never used `id`, and asks to be added under it. */
  readonly isEmpty: boolean;
  /**
   * True if, while empty, the member takes the id that `member add` has created for its address.
   * Earlier versions do not.
   */
  readonly takesAddedId?: boolean;
  /** 0 while the member opens its files. */
  readonly id: Id64;
  /** The disk holds the files of an earlier membership. */
  readonly hasOldData: boolean;
  /** The member runs with a --force-new-cluster that its next start would ignore. */
  readonly isForceSpent?: boolean;
  /** Set until the cluster that this member helps to bootstrap has served. */
  readonly founding?: InitialCluster | undefined;
  /** The forced starts in this member's lineage, oldest first. An earlier version reports none. */
  readonly forks?: readonly Fork[];
  /** The restore with which this member's cluster began. */
  readonly restore?: Restore | undefined;
  /** Always true. The last release shows an invented fork to a member that does not send it. */
  readonly knowsRestores?: boolean;
  /** Set while the member does not run, because it may hold writes that another side lacks. */
  readonly split?: Split | undefined;
  /** The member was told to stop, and waits until the cluster can do without it. */
  readonly isStopping?: boolean;
  /** The member was told to stop, whether or not it waits. */
  readonly isExiting?: boolean;
  /**
   * A random number that distinguishes this start of the member from any other, and from its
   * copies.
   */
  readonly runId?: Id64;
  /** The copies of members that this member remembers. */
  readonly copies?: readonly Claim[];
  /** Set if this process is a copy of that member, and does not run. `id` is then 0, so that release 0.6 ignores it too. */
  readonly copyOfId?: Id64 | undefined;
  /** Set if the run that requested this report advertises its member's recorded address. */
  readonly reached?: Reached | undefined;
  /** The value of --quorate-autopilot-moved-from. */
  readonly movedFrom?: readonly string[];
  /** Set while the member runs. */
  readonly cluster?: ClusterView | undefined;
}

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

type Check = (value: unknown) => boolean;

const is =
  (type: string): Check =>
  (value) =>
    typeof value === type;
const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value);
const arrayOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every((item) => check(item));
const shape =
  (fields: Record<string, Check>): Check =>
  (value) =>
    typeof value === "object" &&
    value !== null &&
    Object.entries(fields).every(([key, check]) => check((value as Record<string, unknown>)[key]));

const [isText, isFlag, isId] = [is("string"), is("boolean"), is("bigint")];
const isCount: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0;
const isUrls: Check = (value) => arrayOf(isText)(value) && !!peerUrls(value as string[]);
const named = { name: isText, peerUrls: isUrls };
const isMember = shape({ ...named, id: isId, isLearner: isFlag, clientUrls: arrayOf(isText) });
const membership = { clusterId: isId, members: arrayOf(isMember) };
const side = { ...membership, revision: optional(isCount), keyCount: optional(isCount) };
const isFork = shape({ id: isId, wallMs: isCount, index: isCount, state: optional(isText) });
const isReport = shape({
  ...named,
  token: isText,
  list: arrayOf(shape(named)),
  dropped: arrayOf(isText),
  voters: isCount,
  rejoins: isFlag,
  isEmpty: isFlag,
  takesAddedId: optional(isFlag),
  id: isId,
  hasOldData: isFlag,
  isForceSpent: optional(isFlag),
  founding: optional(shape(membership)),
  forks: optional(arrayOf(isFork)),
  restore: optional(
    shape({ wallMs: isCount, clusterIds: arrayOf(isText), peerUrls: arrayOf(isText) }),
  ),
  split: optional(shape({ own: shape(side), other: shape(side), isReplaced: optional(isFlag) })),
  isStopping: optional(isFlag),
  isExiting: optional(isFlag),
  runId: optional(isId),
  copies: optional(arrayOf(shape({ id: isId, peerUrls: isUrls }))),
  copyOfId: optional(isId),
  reached: optional(isText),
  movedFrom: optional(arrayOf(isText)),
  cluster: optional(
    shape({
      ...side,
      leaderId: isId,
      isReady: isFlag,
      lastTerm: isCount,
      lastIndex: isCount,
      removedId: isId,
    }),
  ),
});

const parsedIds = (key: string, value: unknown): unknown =>
  /^id$|Id$/.test(key) && typeof value === "string" && /^[0-9a-f]{1,16}$/.test(value)
    ? id64FromHex(value)
    : value;

/** Returns undefined unless the text is a complete report. Unknown fields are ignored. */
export function parseReport(text: string): Report | undefined {
  try {
    const parsed: unknown = JSON.parse(text, parsedIds);
    return isReport(parsed) ? (parsed as Report) : undefined;
  } catch {
    return undefined;
  }
}
