// Holds back messages until their term and vote are on disk.
import type { Id64 } from "../../../base/index.ts";
import type { HardState, Message } from "../../../core/raft/index.ts";

type Send = (messages: readonly Message[]) => void;

/**
 * Sends messages, but holds them back while a new term or vote is being saved.
 *
 * A candidate can win with the votes of others before its own is on disk. If a crash then lost its
 * term, it could win the same term again, and write two different entries at one index. etcd also
 * saves before it sends, except on a leader.
 */
export class TermGuard {
  readonly #deliver: Send;
  #term: number;
  #vote: Id64;
  /** The number of new terms or votes that are being saved. */
  #saves = 0;
  #held: Message[] = [];

  constructor(hardState: HardState | undefined, send: Send) {
    this.#deliver = send;
    this.#term = hardState?.term ?? 0;
    this.#vote = hardState?.vote ?? 0n;
  }

  /** Returns true if the term or vote differs from the last one that was passed to the log. */
  isNew(state: HardState | undefined): boolean {
    return state !== undefined && (state.term !== this.#term || state.vote !== this.#vote);
  }

  /** Notes that a hard state is being saved. Returns true if the caller must call `saved` afterwards. */
  begin(state: HardState): boolean {
    if (!this.isNew(state)) return false;
    this.#term = state.term;
    this.#vote = state.vote;
    this.#saves++;
    return true;
  }

  saved(): void {
    if (--this.#saves > 0 || this.#held.length === 0) return;
    const held = this.#held;
    this.#held = [];
    this.#deliver(held);
  }

  send(messages: readonly Message[]): void {
    if (this.#saves > 0) this.#held.push(...messages);
    else this.#deliver(messages);
  }
}
