// Everything a run has shown so far. The page draws any past moment from it without running a member.
import { firstIndex } from "../../base/index.ts";
import type { Role } from "../../core/raft/index.ts";
import type { Channel } from "../../io/rafthttp/index.ts";
import type { Fault } from "./actions.ts";

export interface LogEntry {
  readonly index: number;
  readonly term: number;
  /** A short label for its cell. Empty for entries that set up the cluster. */
  readonly label: string;
  readonly text: string;
}

/** One record of the MVCC store. A tombstone has no value. */
export interface KeyVersion {
  readonly key: string;
  readonly value: string | undefined;
  readonly revision: number;
  readonly version: number;
}

export interface MemberView {
  readonly role: Role | "stopped";
  readonly term: number;
  readonly faults: readonly Fault[];
  /** The share of its election timeout that has passed. */
  readonly timeoutShare: number;
  /** Bit N is set while this member has a stream on which it writes to member N. */
  readonly streams: number;
  readonly log: readonly LogEntry[];
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly syncedIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly revision: number;
  readonly compactedRevision: number;
  readonly versions: readonly KeyVersion[];
  readonly snapshotsInstalled: number;
}

export type Party = number | "client";

/** One message. `atMs` is when it was sent. */
export interface Flight {
  readonly atMs: number;
  readonly from: Party;
  readonly to: Party;
  readonly channel: Channel | "snapshot" | "client";
  /** Raft's name for the message, or the client's. */
  readonly type: string;
  readonly label: string;
  /** The delay of its link. */
  readonly delayMs: number;
  /** Since when a fault has blocked it. TCP may still deliver it later. */
  blockedMs?: number;
  arrivedMs?: number;
}

export interface Answer {
  readonly atMs: number;
  readonly text: string;
  readonly isError: boolean;
}

export interface Exchange {
  readonly atMs: number;
  readonly member: number;
  readonly text: string;
  answer?: Answer;
}

export interface WatchView {
  readonly key: string;
  readonly member: number;
  /** Why it is no longer connected. */
  readonly ended: string | undefined;
  /** Where a new watch must start to miss nothing. */
  readonly nextRevision: number;
  readonly events: readonly (KeyVersion & { readonly member: number })[];
}

export interface Note {
  readonly atMs: number;
  readonly kind: "fault" | "election" | "client" | "state";
  readonly text: string;
}

/** How many of the items, which are in order of time, have happened by `atMs`. */
export function countUntil(items: readonly { readonly atMs: number }[], atMs: number): number {
  return firstIndex(items, (item) => item.atMs > atMs);
}

/** A value that changes over time. */
export class Track<Value> {
  readonly changes: { readonly atMs: number; readonly value: Value }[];

  constructor(value: Value) {
    this.changes = [{ atMs: 0, value }];
  }

  get latest(): Value {
    return this.changes.at(-1)!.value;
  }

  set(atMs: number, value: Value): void {
    this.changes.push({ atMs, value });
  }

  at(atMs: number): Value {
    return this.changes[countUntil(this.changes, atMs) - 1]!.value;
  }
}

export class Recording {
  readonly members: Track<MemberView>[] = [];
  readonly watch = new Track<WatchView | undefined>(undefined);
  readonly flights: Flight[] = [];
  readonly exchanges: Exchange[] = [];
  readonly notes: Note[] = [];

  sentBetween(fromMs: number, toMs: number): Flight[] {
    return this.flights.slice(countUntil(this.flights, fromMs), countUntil(this.flights, toMs));
  }

  membersAt(atMs: number): MemberView[] {
    return this.members.map((track) => track.at(atMs));
  }
}

/** The leader of the highest term, or -1. A deposed leader may not know yet that it was replaced. */
export function leaderOf(members: readonly MemberView[]): number {
  const terms = members.map(({ role, term }) => (role === "leader" ? term : -1));
  return terms.indexOf(Math.max(0, ...terms));
}
