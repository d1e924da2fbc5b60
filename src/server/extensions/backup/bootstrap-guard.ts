// The bootstrap guard. If all members lose their disks, they would start a
// new, empty cluster, and clients would see their data vanish. The guard prevents that while the
// backup storage holds data from an earlier cluster of these members, or cannot be read.
import {
  type Archive,
  findPredecessors,
  identityText,
  recordWaiting,
} from "../../../backup/index.ts";
import { errorText } from "../../../base/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";
import { wait, type Wait } from "../autopilot/index.ts";

export interface GuardOptions {
  readonly clock: Clock;
  readonly log: Log;
  /** The names of the members that would bootstrap. */
  readonly names: readonly string[];
  readonly peerUrls: readonly string[];
  /**
   * The pause between two reads of the backup storage. The caller must call `objection` more often
   * than that.
   */
  readonly pauseMs: number;
}

const reminderMs = 60_000;
/** A read of the backup storage that takes longer than this is logged. */
const slowReadMs = 5000;

/** Adds the way to turn the guard off to the advice. */
const guardWait = (reason: Wait["reason"], what: string, advice: string, inChart = advice): Wait =>
  wait(
    reason,
    what,
    `${advice}. To turn this guard off, set --quorate-backup-guard-bootstrap=false`,
    `${inChart}. To turn this guard off, set backup.guardBootstrap=false`,
  );

export class BootstrapGuard {
  readonly #archive: Archive;
  readonly #options: GuardOptions;
  readonly #unread: Wait;
  #objection: Wait | undefined;
  #askedMs = -Infinity;
  #nextReadMs = -Infinity;
  #unreadSinceMs = -Infinity;
  #logged: { readonly what: string; readonly atMs: number } | undefined;

  constructor(archive: Archive, options: GuardOptions) {
    this.#archive = archive;
    this.#options = options;
    const what = `not bootstrapping a cluster until the backup storage ${archive.location} responds`;
    this.#unread = guardWait(
      "founding",
      what,
      "if this persists, check that the backup storage is reachable",
    );
  }

  /**
   * Returns the reason not to bootstrap, according to the last read of the backup storage. It also
   * starts the next read when that is due.
   */
  readonly objection = (): Wait | undefined => {
    const { clock, pauseMs } = this.#options;
    const nowMs = clock.nowMs();
    // Discard an old result, because a cluster may have run since the last call.
    if (nowMs - this.#askedMs > pauseMs) {
      this.#objection = this.#unread;
      this.#unreadSinceMs = nowMs;
    }
    this.#askedMs = nowMs;
    if (nowMs >= this.#nextReadMs) {
      this.#nextReadMs = Infinity;
      void this.#read().then((objection) => {
        this.#objection = objection;
        this.#nextReadMs = clock.nowMs() + pauseMs;
      });
    }
    this.#log(nowMs);
    return this.#objection;
  };

  async #read(): Promise<Wait | undefined> {
    const { location } = this.#archive;
    try {
      const { awaited, others } = await findPredecessors(this.#archive, this.#options);
      if (awaited.length === 0) return undefined;
      let unrecorded = "";
      for (const { id } of awaited)
        await recordWaiting(this.#archive, id).catch((error: unknown) => {
          unrecorded = `. This requires backup storage that the members can write to: ${errorText(error)}`;
        });
      const [only, ...more] = [...awaited, ...others];
      const holds =
        more.length === 0
          ? `timeline ${only!.id} in ${location} contains revision ${only!.newestRestorable!.revision}`
          : `${more.length + 1} clusters have written to ${location}, and \`quorate backup list\` tells them apart: ` +
            [only!, ...more].map((each) => identityText(each, this.#options.peerUrls)).join("; ");
      const commands = awaited
        .map(({ id }) => `\`quorate backup acknowledge ${id}\``)
        .join(" and ");
      const orBegin =
        "If this is a second cluster, give it its own backup folder instead. " +
        `To start without data in this folder, run ${commands}${unrecorded}`;
      if (awaited.every(({ members }) => members === undefined)) {
        const why = only!.unreadable ?? "it does not list its members";
        const what = `not bootstrapping a cluster: ${holds}, and may belong to this cluster: ${why}`;
        return guardWait(
          "backup-unknown",
          what,
          `check the encryption key, or restore the backup. ${orBegin}`,
        );
      }
      return guardWait(
        "data-loss",
        `the cluster has lost data; not bootstrapping an empty cluster: ${holds}`,
        `start the members that still have data, or stop all members and restore the backup (docs/recovery.md). ${orBegin}`,
        `restore the backup ("After a loss" in docs/deploy.md). ${orBegin}`,
      );
    } catch (error) {
      const what = `not bootstrapping a cluster: the backup storage ${location} cannot be read: ${errorText(error)}`;
      const advice =
        "make the backup storage readable; it may contain the only copy of this cluster's data";
      return guardWait("backup-unknown", what, advice);
    }
  }

  #log(nowMs: number): void {
    if (this.#objection === undefined) return;
    if (this.#objection === this.#unread && nowMs - this.#unreadSinceMs < slowReadMs) return;
    const { reason, what, advice } = this.#objection;
    if (this.#logged?.what === what && nowMs - this.#logged.atMs < reminderMs) return;
    this.#logged = { what, atMs: nowMs };
    this.#options.log.error("backup guard is preventing bootstrap", { reason, what, advice });
  }
}
