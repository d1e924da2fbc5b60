// Schedules the corruption checks: once before serving, and periodically on the leader (etcdserver's
// monitorKVHash and monitorCompactHash).
import { type Id64, id64Hex } from "../../../base/index.ts";
import {
  AlarmAction,
  AlarmType,
  encodeAlarmRequest,
  makeAlarmRequest,
} from "../../../core/proto/index.ts";
import type { Cancel } from "../../../io/host/index.ts";
import type { AskPeer } from "../../../io/rafthttp/index.ts";
import { checkEvery, CorruptionChecker, type CorruptionOptions } from "./corruption.ts";
import { hashAt } from "./hashing.ts";
import { peerHashes } from "./peer-hashes.ts";
import type { MemberState } from "../member-state.ts";

type Deps = Pick<
  MemberState,
  "store" | "longReads" | "cluster" | "clusterId" | "memberId" | "loop" | "clock" | "log"
>;

export class CorruptionDuty {
  readonly #state: Deps;
  readonly #options: CorruptionOptions;
  readonly #checker: CorruptionChecker;
  readonly #cancels: Cancel[] = [];

  constructor(state: Deps, options: CorruptionOptions, ask: AskPeer | undefined) {
    this.#state = state;
    this.#options = options;
    const { log, memberId, loop } = state;
    this.#checker = new CorruptionChecker({
      memberId,
      log,
      timeoutMs: loop.settings.requestTimeoutMs,
      currentRevision: () => state.store.currentRevision,
      hash: (done) => hashAt(state, 0, done),
      compactionHashes: () => state.store.compactionHashes(),
      askPeers: peerHashes(state, ask),
      readIndex: (done) => loop.readIndex(done),
      raiseAlarm: (id) => this.#raise(id),
    });
  }

  /** Compares hashes with the peers. A restarting member calls this before `start`. */
  initialCheck(done: (error: Error | undefined) => void): void {
    this.#checker.initialCheck(done);
  }

  start(): void {
    const { clock, log, memberId, loop } = this.#state;
    const { corruptCheckMs = 0, compactHashCheckMs = 0 } = this.#options;
    const isLeader = (): boolean => loop.isLeader;
    if (corruptCheckMs > 0) {
      const interval = `${corruptCheckMs / 1000}s`;
      log.info("enabled corruption checking", {
        "local-member-id": id64Hex(memberId),
        interval,
      });
      this.#every(() =>
        checkEvery(clock, corruptCheckMs, isLeader, (done) => {
          this.#checker.periodicCheck((error) => {
            if (error !== undefined) log.warn("failed to check hash KV", { error });
            done();
          });
        }),
      );
    }
    if (compactHashCheckMs > 0) {
      this.#every(() =>
        checkEvery(clock, compactHashCheckMs, isLeader, (done) =>
          this.#checker.compactHashCheck(done),
        ),
      );
    }
  }

  stop(): void {
    for (const cancel of this.#cancels.splice(0)) cancel();
  }

  #every(begin: () => Cancel): void {
    this.#cancels.push(begin());
  }

  #raise(id: Id64): void {
    const request = { action: AlarmAction.ACTIVATE, memberID: id, alarm: AlarmType.CORRUPT };
    const bytes = encodeAlarmRequest(makeAlarmRequest(request));
    this.#state.loop.propose("upkeep", "alarm", bytes, () => {});
  }
}
