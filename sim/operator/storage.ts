// The backup storage: one timeline for each lineage that has had a leader.
import type { LossRecords } from "../../src/backup/archive/data-loss.ts";
import type { RunEnd } from "../../src/backup/archive/run-ends.ts";
import { candidatesOf, hasPeerUrl } from "../../src/backup/candidates.ts";
import type { TimelineReport } from "../../src/backup/inspect.ts";
import { id64Hex } from "../../src/base/index.ts";
import { wait, type Wait } from "../../src/server/extensions/autopilot/waits.ts";
import type { Log, Settings } from "./machine.ts";

export interface Timeline {
  readonly id: string;
  readonly firstWriteMs: number;
  readonly firstRevision: number;
  readonly lastWriteMs: number;
  readonly log: Log;
  /** A writer with this cluster id has recorded that it lacks the timeline's writes. */
  readonly lostBy?: string;
}

/** Each timeline has one run, whose sequence number grows with every upload. */
const endOf = ({ lastWriteMs, log }: Timeline): RunEnd => ({
  run: "a",
  sequence: lastWriteMs,
  revision: log.revision,
});

export class Storage {
  isDown = false;
  /** The timeline that was written last comes last. */
  timelines: Timeline[] = [];
  records: LossRecords = { markers: [], alarms: [], facts: [] };

  upload(log: Log, nowMs: number): void {
    if (this.isDown) return;
    const own = this.timelines.find((one) => one.log.lineage === log.lineage);
    const begun = own ?? {
      id: `timeline-${log.lineage.beganMs}`,
      firstWriteMs: nowMs,
      firstRevision: log.revision,
    };
    this.timelines = [
      ...this.timelines.filter((one) => one !== own),
      { ...begun, lastWriteMs: nowMs, log },
    ];
  }

  /** A copy that is behind its original's timeline records a loss, and begins a timeline of its own. */
  uploadFromCopy(log: Log, nowMs: number): string {
    const lostBy = id64Hex(log.lineage.clusterId);
    const id = `${new Date(nowMs).toISOString().replaceAll(/[:-]|\.\d+/g, "")}-c0b1ed`;
    const original = this.timelines.find((one) => one.log.lineage === log.lineage)!;
    const loss = { clusterId: lostBy, timeline: original.id, owner: id };
    this.records = {
      markers: [loss],
      alarms: [loss],
      facts: [{ ...loss, kind: "lacks", end: endOf(original) }],
    };
    this.timelines = [
      ...this.timelines.map((one) => (one.log.lineage === log.lineage ? { ...one, lostBy } : one)),
      {
        id,
        firstWriteMs: nowMs,
        lastWriteMs: nowMs,
        firstRevision: log.revision,
        log: { ...log, lineage: { ...log.lineage } },
      },
    ];
    return id;
  }

  timeline(id: string): Timeline {
    return this.timelines.find((one) => one.id === id)!;
  }

  reports(): TimelineReport[] {
    return this.timelines.map(({ id, firstWriteMs, firstRevision, lastWriteMs, log, lostBy }) => ({
      id,
      firstWriteMs,
      firstRevision,
      lastWriteMs,
      clusterId: id64Hex(log.lineage.clusterId),
      members: log.members.map(({ name }) => name),
      peerUrls: log.members.flatMap(({ peerUrls }) => peerUrls),
      lastWriter: undefined,
      intervalMs: 500,
      newestRestorable: { revision: log.revision, timeMs: lastWriteMs },
      holes: [],
      lastGapMs: 0,
      lastRevision: log.revision,
      lostBy,
      ends: [endOf(this.timeline(id))],
      recordsOwners: true,
      unreadable: undefined,
    }));
  }

  /** The last revision of a timeline at a time. */
  revisionAt(id: string, timeMs = Infinity): number {
    const { log, firstRevision } = this.timeline(id);
    return Math.max(
      firstRevision,
      log.writes.findLast((write) => write.timeMs <= timeMs)?.revision ?? 0,
    );
  }

  /** The bootstrap guard. */
  objectionTo({ list }: Settings): Wait | undefined {
    if (this.isDown) return wait("backup-unknown", "the storage is down", "make it readable");
    const urls = list.flatMap(({ peerUrls }) => peerUrls);
    const own = candidatesOf(this.reports().filter((report) => hasPeerUrl(report, urls)));
    return own.length === 0
      ? undefined
      : wait("data-loss", "the cluster has lost data", "restore the backup");
  }
}
