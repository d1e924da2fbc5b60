// The file `member/autopilot`: the random id of a member without data, its last list, its forks,
// the restore that its cluster began with, and the copies of members that it has seen.
import * as v from "valibot";
import { type Id64, id64Hex, type Immutable, zeroId } from "../../../base/index.ts";
import { existsOn, parentDirectory } from "../../../io/host/index.ts";
import { readIdentity, walExists, type WalIdentity } from "../../../io/wal/index.ts";
import { RecordFile } from "../healing/index.ts";
import type { Membership } from "./copies.ts";
import { type Lineage, lastForceMs } from "./lineage.ts";
import type { AutopilotOptions } from "./options.ts";
import {
  type Claim,
  claimSchema,
  type Fork,
  forkSchema,
  type InitialCluster,
  initialClusterSchema,
  recordedMemberSchema,
  type Restore,
  restoreSchema,
  type Split,
  splitSchema,
} from "./report.ts";

const contentSchema = v.object({
  /** The member whose log this file belongs to. An older file lacks it. */
  owner: v.optional(v.object({ id: v.bigint(), clusterId: v.bigint() })),
  /** An id that has sent no Raft message yet. */
  id: v.optional(v.bigint()),
  /** Kept until the cluster serves, so that a crash cannot leave a bootstrap half done. */
  founding: v.optional(initialClusterSchema),
  /** The names of the last list. */
  names: v.optional(v.array(v.string())),
  dropped: v.optional(v.array(v.string())),
  /** The member was removed, and its files are being set aside. */
  isLeaving: v.optional(v.boolean()),
  /** True if the last start had --force-new-cluster, whether it used the flag or ignored it. */
  isForceSpent: v.optional(v.boolean()),
  forks: v.optional(v.array(forkSchema)),
  restore: v.optional(restoreSchema),
  /** How many members there were when this one last served. */
  memberCount: v.optional(v.number()),
  /** A forced start has begun, and its fork is not recorded yet. */
  isForcing: v.optional(v.boolean()),
  split: v.optional(splitSchema),
  /**
   * True if the cluster is known to have had every write in `member/removed`, so those files may be
   * deleted.
   */
  isKeptRedundant: v.optional(v.boolean()),
  /** The recorded addresses of the members, so that a copy can ask them before it opens its files. */
  members: v.optional(v.array(recordedMemberSchema)),
  copies: v.optional(v.array(claimSchema)),
  /** This disk is a copy, and was started while its original ran. */
  isCopy: v.optional(v.boolean()),
  /** With `isCopy`: the other members found that out, so reaching itself at its address does not clear it. */
  isRefused: v.optional(v.boolean()),
});
type Content = Immutable<v.InferOutput<typeof contentSchema>>;

const fileName = "autopilot";
const keptName = "removed";
/** The most dropped names that are remembered. The oldest are forgotten first. */
const droppedMax = 64;
const forksMax = 64;

type Location = Pick<AutopilotOptions, "disk" | "directory">;

/** A missing or damaged file is empty. Unknown fields are preserved. */
function readContent(file: RecordFile<unknown>): Content {
  const content = file.read() ?? {};
  if (v.is(contentSchema, content)) return content;
  // Its checksum is right, so ignoring the file could forget a fork.
  const [issue] = v.safeParse(contentSchema, content).issues!;
  throw new Error(
    `${file.path} has an invalid field ${v.getDotPath(issue)}. Start the release that wrote it`,
  );
}

/** Writes the file of a restored member that has not started yet. */
export function recordRestore(location: Location, owner: WalIdentity, restore: Restore): void {
  new RecordFile<Content>(location, fileName).write({ owner, restore });
}

/** Reads what the file says about the data of the cluster `clusterId`. The member may be stopped. */
export function readLineage(location: Location, clusterId: Id64): Omit<Lineage, "peerUrls"> {
  const content = readContent(new RecordFile(location, fileName));
  const own = content.owner?.clusterId === clusterId ? content : {};
  return { clusterId: id64Hex(clusterId), restore: own.restore, forcedMs: lastForceMs(own.forks) };
}

/** The cluster that the file belongs to. This needs no readable log. */
export const recordedClusterId = (location: Location): Id64 | undefined =>
  readContent(new RecordFile(location, fileName)).owner?.clusterId;

export function randomId(options: Pick<AutopilotOptions, "random">): Id64 {
  const bytes = new Uint8Array(8);
  options.random.fill(bytes);
  return new DataView(bytes.buffer).getBigUint64(0) || 1n;
}

export class Memory {
  readonly #options: AutopilotOptions;
  readonly #file: RecordFile<Content>;
  #content: Content = {};
  #hasOldData = false;

  constructor(options: AutopilotOptions) {
    this.#options = options;
    this.#file = new RecordFile(options, fileName);
  }

  get id(): Id64 {
    return this.#content.id ?? zeroId;
  }
  get founding(): InitialCluster | undefined {
    return this.#content.founding;
  }
  get dropped(): readonly string[] {
    return this.#content.dropped ?? [];
  }
  get isForceSpent(): boolean {
    return this.#content.isForceSpent === true;
  }
  get forks(): readonly Fork[] {
    return this.#content.forks ?? [];
  }
  get restore(): Restore | undefined {
    return this.#content.restore;
  }
  get split(): Split | undefined {
    return this.#content.split;
  }
  get membership(): Membership | undefined {
    const { owner, members } = this.#content;
    return owner && members && { id: owner.id, clusterId: owner.clusterId, members };
  }
  get copies(): readonly Claim[] {
    return this.#content.copies ?? [];
  }
  get isCopy(): boolean {
    return this.#content.isCopy === true;
  }
  get isRefused(): boolean {
    return this.isCopy && this.#content.isRefused === true;
  }
  get isForcing(): boolean {
    return this.#content.isForcing === true;
  }
  /**
   * Whether a member that finds itself alone must have been forced. This also detects a forced
   * start without the autopilot: ordinary removals take one member at a time, so they cannot go
   * from three or more members straight to one.
   */
  get wasForcedIfAlone(): boolean {
    return this.isForcing || (this.#content.memberCount ?? 0) > 2;
  }
  get hasOldData(): boolean {
    return this.#hasOldData;
  }

  /** Reads the file, and says what the disk holds. "cleared" means that files were set aside. */
  open(): "member" | "empty" | "cleared" {
    const { disk, directory, walDirectory } = this.#options;
    this.#content = this.#readOwn();
    const holds = (name: string): boolean => existsOn(disk, `${directory}/${name}`);
    const hasLog = walExists(disk, walDirectory) || holds("repair");
    // A database without its log cannot run under its old id.
    if (!hasLog && this.id === zeroId && holds("snap/db") && !this.#content.isLeaving)
      this.leave({ isRedundant: false });
    if (this.#content.isLeaving) {
      this.#setAside();
      this.drawId();
      return "cleared";
    }
    this.#hasOldData = holds(keptName);
    if (hasLog) return "member";
    if (this.id === zeroId) this.drawId();
    return "empty";
  }

  /**
   * Reads the file, and ignores it if it belongs to another member. Throws if that other member's
   * file records a fork or split of this cluster, which must not be forgotten.
   */
  #readOwn(): Content {
    const content = readContent(this.#file);
    const logged = this.#logOwner();
    const { id = content.id, clusterId } = content.owner ?? {};
    if (logged === undefined || id === undefined) return content;
    if (clusterId !== undefined && clusterId !== logged.clusterId) return {};
    if (id === logged.id) return content;
    if (content.split === undefined && !content.forks?.length) return {};
    throw this.#notOfThisLog(
      `the file belongs to member ${id64Hex(id)}, but the log belongs to ${id64Hex(logged.id)}`,
    );
  }

  #logOwner(): WalIdentity | undefined {
    return readIdentity({ disk: this.#options.disk, directory: this.#options.walDirectory });
  }

  /** Throws if this member was forced at an entry that its log does not reach. */
  checkForks(id: Id64, lastIndex: number): void {
    const { disk, directory } = this.#options;
    if (this.isForcing || existsOn(disk, `${directory}/repair`)) return;
    const fork = this.forks.find((one) => one.id === id && one.index >= lastIndex);
    if (fork === undefined) return;
    throw this.#notOfThisLog(
      `the fork follows entry ${fork.index}, but the log ends at ${lastIndex}`,
    );
  }

  #notOfThisLog(why: string): Error {
    return new Error(
      `${this.#file.path} records a fork of the cluster, but not for this log: ${why}. ` +
        "If you restored a copy of the data, restore its autopilot file too, or delete this file",
    );
  }

  drawId(): void {
    this.takeId(randomId(this.#options));
  }

  takeId(id: Id64): void {
    this.#save({ id, isKeptRedundant: this.#content.isKeptRedundant });
  }

  update(
    change: Pick<
      Content,
      | "founding"
      | "forks"
      | "restore"
      | "memberCount"
      | "isForcing"
      | "split"
      | "members"
      | "copies"
      | "isCopy"
      | "isRefused"
    >,
  ): void {
    const content = { ...this.#content, ...change };
    this.#save({ ...content, forks: content.forks?.slice(-forksMax) ?? [] });
  }

  /**
   * Call this when the log exists, and before Raft runs. If the list has changed, it records as dropped
   * every name of the last list and of `memberNames` that `names` lacks.
   *
   * A member at a new address drops no current member. It may be a copy whose original is down, with a list
   * that was meant for another cluster.
   */
  start(
    names: readonly string[],
    memberNames: readonly string[],
    { hasNewAddress = false } = {},
  ): void {
    const { id, founding, names: last } = this.#content;
    const isChanged = id === undefined && String(last) !== String(names);
    const left = isChanged ? [...(last ?? []), ...memberNames] : [];
    const kept = hasNewAddress ? [...names, ...memberNames] : names;
    this.#save({
      ...this.#content,
      owner: this.#logOwner(),
      id: founding && id,
      // In an older file, the count may date from before the cluster shrank to this list.
      ...(last?.length === 1 && { memberCount: 1 }),
      names,
      dropped: this.#dropping(left, kept),
    });
  }

  setForceSpent(isForceSpent: boolean): void {
    if (isForceSpent !== this.isForceSpent) this.#save({ ...this.#content, isForceSpent });
  }

  served(): void {
    this.#save({ ...this.#content, id: undefined, founding: undefined });
  }

  /** Copies the dropped names of a member with the same list, so that they survive a wiped disk. */
  inherit(dropped: readonly string[]): void {
    if (this.dropped.length >= droppedMax) return;
    if (dropped.every((name) => this.dropped.includes(name))) return;
    this.#save({ ...this.#content, dropped: this.#dropping(dropped, this.#content.names ?? []) });
  }

  /**
   * Makes the next `open` set the files aside. Files that were set aside earlier are deleted if they are
   * redundant. Otherwise they get a number.
   */
  leave({ isRedundant }: { isRedundant: boolean }): void {
    const { disk } = this.#options;
    const paths = [this.#kept, this.#keptLog];
    let number = 1;
    while (paths.some((path) => existsOn(disk, `${path}.${number}`))) number++;
    for (const path of paths) {
      if (!existsOn(disk, path)) continue;
      if (this.#content.isKeptRedundant === true) disk.rmtree(path);
      else disk.rename(path, `${path}.${number}`);
      disk.syncDirectoryNow(parentDirectory(path));
    }
    this.#save({ owner: this.#content.owner, isLeaving: true, isKeptRedundant: isRedundant });
  }

  get #kept(): string {
    return `${this.#options.directory}/${keptName}`;
  }

  /** Where a separate WAL directory is set aside. It may be on another file system. */
  get #keptLog(): string {
    return `${this.#options.walDirectory.replace(/\/+$/, "")}.${keptName}`;
  }

  #dropping(more: readonly string[], names: readonly string[]): string[] {
    const all = [...new Set([...this.dropped, ...more])];
    return all.filter((name) => name !== "" && !names.includes(name)).slice(-droppedMax);
  }

  /** Moves the member's files to `member/removed`. It is safe to repeat after a crash. */
  #setAside(): void {
    const { disk, directory, walDirectory } = this.#options;
    disk.mkdir(this.#kept);
    disk.syncDirectoryNow(directory);
    for (const name of disk.readdir(directory)) {
      if (name.startsWith(keptName) || name.startsWith(fileName)) continue;
      disk.rmtree(`${this.#kept}/${name}`);
      disk.rename(`${directory}/${name}`, `${this.#kept}/${name}`);
    }
    disk.syncDirectoryNow(this.#kept);
    disk.syncDirectoryNow(directory);
    if (!existsOn(disk, walDirectory)) return;
    disk.rename(walDirectory, this.#keptLog);
    disk.syncDirectoryNow(parentDirectory(this.#keptLog));
  }

  #save(content: Content): void {
    this.#file.write(content);
    this.#content = content;
  }
}
