// The small files that healing keeps next to etcd's. `roster` lists this member and its peers, in
// case the log and the database are unreadable. `repair` records the stage of a repair, and
// `repairs` counts the finished ones. `ahead` is explained in log-end.ts. Each has one line of JSON
// and one line with a checksum.
import {
  crc32c,
  decodeUtf8,
  encodeUtf8,
  type Id64,
  id64FromHex,
  id64Hex,
} from "../../../base/index.ts";
import { type Member, quorumOf as majorityOf } from "../../../core/membership/index.ts";
import {
  DiskError,
  existsOn,
  isDiskError,
  readWholeFile,
  writeWholeFile,
} from "../../../io/host/index.ts";
import type { DamagedPart } from "../../member/index.ts";
import type { HealingOptions } from "./ports.ts";

export interface Roster {
  readonly id: Id64;
  readonly clusterId: Id64;
  readonly members: readonly Member[];
}

export interface Repair {
  /**
   * - found: no file has been moved; the member waits for a healthy quorum.
   * - clearing: the files are being set aside.
   * - refilling: the member follows a leader and does not vote.
   * - disarming: the member is repaired, but the alarm CORRUPT is still raised.
   */
  readonly stage: "found" | "clearing" | "refilling" | "disarming";
  readonly part: DamagedPart;
  /** What was wrong, for the log. */
  readonly damage: string;
  readonly foundWallMs: number;
  readonly roster: Roster;
  /** Votes and entries of terms up to this one may be forgotten; 0 while that term is not known. */
  readonly forgottenTerm: number;
  /**
   * An earlier repair was not finished, so the files that it set aside are kept instead of the present
   * ones.
   */
  readonly isRepeated: boolean;
}

export interface RepairHistory {
  readonly count: number;
  readonly lastWallMs: number;
  /** Identifies the last repair, so that it is counted only once even if a crash repeats it. */
  readonly foundWallMs: number;
}

/** The voters other than this member. */
export const otherVoters = ({ id, members }: Roster): Member[] =>
  members.filter((member) => member.id !== id && !member.isLearner);

export const quorumOf = ({ members }: Roster): number =>
  majorityOf(members.filter(({ isLearner }) => !isLearner).length);

/** Whether the other members can elect a leader without this one. */
export const canBeRepaired = (roster: Roster): boolean =>
  otherVoters(roster).length >= quorumOf(roster);

const hexIds = (_key: string, value: unknown): unknown =>
  typeof value === "bigint" ? id64Hex(value) : value;

const parsedIds = (key: string, value: unknown): unknown =>
  key === "id" || key === "clusterId" ? id64FromHex(String(value)) : value;

function sumOf(line: string): string {
  const bytes = encodeUtf8(line);
  return crc32c(0, bytes, 0, bytes.length).toString(16);
}

type Folder = Pick<HealingOptions, "disk" | "directory">;

export class RecordFile<Content> {
  readonly path: string;
  readonly #folder: Folder;
  /** What the file is known to hold. */
  #line: string | undefined;

  constructor(folder: Folder, name: string) {
    this.#folder = folder;
    this.path = `${folder.directory}/${name}`;
  }

  get exists(): boolean {
    return existsOn(this.#folder.disk, this.path);
  }

  /** Undefined when the file is missing or damaged. */
  read(): Content | undefined {
    const [line = "", sum] = this.#text().split("\n");
    if (sum !== sumOf(line)) return undefined;
    this.#line = line;
    return JSON.parse(line, parsedIds) as Content;
  }

  /**
   * Like `read`, but treats a permission error as a missing file. Use it for a file that can be
   * rebuilt, which a single run as root may have left unreadable.
   */
  readIfPermitted(): Content | undefined {
    try {
      return this.read();
    } catch (error) {
      if (isDiskError(error, "EACCES")) return undefined;
      throw error;
    }
  }

  /** Replaces the content atomically and durably, unless it is the same. */
  write(content: Content): void {
    const { disk, directory } = this.#folder;
    const line = JSON.stringify(content, hexIds);
    if (line === this.#line) return;
    writeWholeFile(disk, `${this.path}.tmp`, encodeUtf8(`${line}\n${sumOf(line)}\n`));
    disk.rename(`${this.path}.tmp`, this.path);
    disk.syncDirectoryNow(directory);
    this.#line = line;
  }

  remove(): void {
    const { disk, directory } = this.#folder;
    this.#line = undefined;
    if (!this.exists) return;
    disk.unlink(this.path);
    disk.syncDirectoryNow(directory);
  }

  #text(): string {
    try {
      return this.exists ? (decodeUtf8(readWholeFile(this.#folder.disk, this.path)) ?? "") : "";
    } catch (error) {
      if (isDiskError(error, "EIO")) return "";
      throw error;
    }
  }
}

/**
 * Ignores disk errors for a write that the member can do without. A full disk must not
 * stop the member.
 */
export function unlessDiskRefuses(write: () => void): void {
  try {
    write();
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
}
