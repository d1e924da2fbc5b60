// Applies the rules of copies.ts and runs.ts to one start of a member, and stores what they find in the autopilot's file.
import { id64Hex, zeroId } from "../../../base/index.ts";
import {
  admits,
  answersForEmpty,
  type CopyView,
  currentMembership,
  excludedNewcomers,
  knownCopies,
  type Membership,
  movedProcessesOf,
  ownPlace,
  type Place,
  recordedPeers,
  recordOf,
  runningCopies,
  type Sender,
  trustedAnswers,
} from "./copies.ts";
import type { Memory } from "./memory.ts";
import { type AutopilotOptions, timeouts } from "./options.ts";
import { type Reached, type Report, serves } from "./report.ts";
import { placeByPeers, Runs } from "./runs.ts";
import { type Answers, bareUrl, overlap, type Survey } from "./survey.ts";
import {
  copyWait,
  excludedWait,
  newAddressWait,
  severalMovesWait,
  twinWait,
  type Wait,
} from "./waits.ts";

/** The most copies that are remembered. The oldest are forgotten first. */
const copiesMax = 64;
const removedMax = 64;

export class CopyGuard {
  /** The place of this process, as of the last poll. */
  place: Place = "recorded";
  readonly #options: AutopilotOptions;
  readonly #memory: Memory;
  readonly #survey: Survey;
  readonly #runs: Runs;
  /** Whether the other members regard this process as a copy, as of the last poll. */
  #isRefused = false;
  /** Undefined while this member knows no membership. Its `answers` are always the latest. */
  #view: CopyView | undefined;
  /** Since when this member has had no leader, although another member serves. */
  #excludedSinceMs: number | undefined;

  constructor(options: AutopilotOptions, memory: Memory, survey: Survey) {
    this.#options = options;
    this.#memory = memory;
    this.#survey = survey;
    this.#runs = new Runs(options);
  }

  get mayRun(): boolean {
    return this.place === "recorded" || this.place === "moved";
  }

  /** The recorded addresses, which must be polled. */
  get addresses(): string[] {
    const members = this.#view?.membership.members ?? [];
    return members.flatMap(({ peerUrls }) => peerUrls.map(bareUrl));
  }

  /**
   * Whether this member polls the address that it advertises. A copy may advertise its original's
   * address, and finds that out by polling it. This is done only when a copy is suspected, because
   * the member's own certificate check may reject the connection and report a failure.
   */
  get pollsOwnAddress(): boolean {
    const { clock, electionMs } = this.#options;
    if (this.#memory.isCopy) return !this.hasNewAddress(this.#view?.membership);
    return clock.nowMs() - (this.#excludedSinceMs ?? Infinity) >= timeouts.listen * electionMs;
  }

  /** Whether `membership` records this member at none of the addresses that it advertises. */
  hasNewAddress(membership: Membership | undefined): boolean {
    const own = membership && recordOf(membership, membership.id);
    return own !== undefined && !overlap(own.peerUrls, this.#options.peerUrls);
  }

  /**
   * Classifies this process and finds new copies, from the latest responses. `self` is this
   * member's report.
   */
  update(self: Report): void {
    const { cluster, id } = self;
    const membership =
      cluster === undefined
        ? this.#memory.membership
        : { id, clusterId: cluster.clusterId, members: cluster.members };
    if (self.isEmpty || membership === undefined) return;
    const answers = this.#survey.answers;
    const last = this.#view;
    const gone = last?.membership.members.filter((one) => !recordOf(membership, one.id)) ?? [];
    const removed = [...(last?.removed ?? []), ...gone].slice(-removedMax);
    const stored = {
      self,
      answers,
      membership,
      removed,
      copies: last?.copies ?? this.#memory.copies,
    };
    const current = { ...stored, membership: currentMembership(stored) };
    const copies = knownCopies(current).slice(-copiesMax);
    for (const copy of copies.filter((one) => !stored.copies.includes(one))) {
      const fields = { "member-id": id64Hex(copy.id), "copy-peer-urls": copy.peerUrls };
      this.#options.log.warn("autopilot found a copy of a member, and will ignore it", fields);
    }
    this.#view = { ...current, copies };
    const isExcluded = cluster?.leaderId === zeroId && recordedPeers(this.#view).some(serves);
    if (isExcluded) this.#excludedSinceMs ??= this.#options.clock.nowMs();
    else this.#excludedSinceMs = undefined;
    const wasRefused = this.#memory.isRefused;
    const byPeers = placeByPeers(this.#view, { wasRefused });
    this.place = byPeers ?? ownPlace(this.#view);
    this.#isRefused = byPeers === "copy" || (wasRefused && !this.mayRun);
  }

  /**
   * Stores the result of `update`. A member that is catching up has an outdated membership, and
   * does not store it.
   */
  save(): void {
    if (this.#view === undefined) return;
    const { self, membership, copies } = this.#view;
    const isCopy = this.place === "copy" || (this.#memory.isCopy && !this.mayRun);
    const isCurrent = isCopy || self.cluster?.isReady === true;
    this.#memory.update({
      copies,
      isCopy,
      isRefused: this.#isRefused,
      ...(isCurrent && { members: membership.members }),
    });
  }

  /** The responses on which this member may act. */
  trusted(self: Report): Answers {
    const { answers } = this.#survey;
    if (self.isEmpty) return answersForEmpty(self, answers);
    return this.#view === undefined ? answers : trustedAnswers(this.#view);
  }

  /** Records a request, and returns what this member has reached at its sender's recorded address. */
  note(sender: Sender): Reached | undefined {
    return this.#view && this.#runs.note(this.#view, sender);
  }

  admits(sender: Sender): boolean {
    if (this.note(sender) === "other-run") return false;
    return this.#view === undefined || admits(this.#view, sender);
  }

  waits(): Wait[] {
    const view = this.#view;
    if (view === undefined) return [];
    const { self, membership } = view;
    if (!this.mayRun) {
      const own = recordOf(membership, membership.id)!;
      return [this.place === "copy" ? copyWait(own, self) : newAddressWait(own, self)];
    }
    // Copies that have formed a cluster mistake their originals for copies. So only a process that
    // knows itself to be a copy is named as the one to stop.
    const copies = runningCopies(view).map(({ report, member }) =>
      report.copyOfId === undefined ? twinWait(member, report) : copyWait(member, report),
    );
    for (const sender of this.#runs.runningCopies(view))
      copies.push(copyWait(recordOf(membership, sender.id)!, sender));
    const moves = membership.members.flatMap((member) => {
      const processes = movedProcessesOf(view, member);
      return processes.length > 1 ? severalMovesWait(member, processes) : [];
    });
    const newcomers = excludedNewcomers(view).map(({ report, exclusion }) =>
      excludedWait(report, exclusion),
    );
    return [...copies, ...moves, ...newcomers];
  }
}
