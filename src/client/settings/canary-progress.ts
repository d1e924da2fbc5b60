// Works out what a status says about a canary. It does no I/O.
import { type CanaryReport, hasTakenCanary } from "../../settings/index.ts";

/** What a read has found, or what came of trying it. */
export type CanaryFinding = Pick<CanaryReport, "revision" | "state">;

export class CanaryProgress {
  /** What the status says. */
  state: CanaryReport;
  #found: CanaryFinding = { revision: 0, state: "none" };
  /** The revision of the request that is in the file, or 0. */
  #inFile = 0;
  /** The same for the last reload that has succeeded. */
  #reloaded = 0;
  /** The last request that the program may have. It is 0 once a file without one has been reloaded. */
  #holds = 0;

  constructor(group: string | undefined) {
    this.state = { group, ...this.#found, holds: 0 };
  }

  /** True while a canary that came or went still needs its reload. */
  get isChanging(): boolean {
    return this.#inFile !== this.#reloaded;
  }

  /** The machine will deliver the stored keys, for this reason. */
  notTaken(found: CanaryFinding): void {
    this.#found = found;
  }

  /** `taken` is undefined if the file has the stored keys. */
  fileIsCurrent(taken: CanaryFinding | undefined): void {
    this.#inFile = taken?.revision ?? 0;
    if (taken === undefined) return;
    this.#found = taken;
    this.#holds = taken.revision;
  }

  /** `isReloaded` says that the program is known to have the file. */
  update({ isReloaded }: { readonly isReloaded: boolean }): void {
    if (isReloaded) {
      this.#reloaded = this.#inFile;
      this.#holds = this.#inFile;
    }
    const { revision, state } = this.#found;
    const isPending = hasTakenCanary(this.#found) && !isReloaded;
    const { group } = this.state;
    this.state = { group, revision, state: isPending ? "pending" : state, holds: this.#holds };
  }
}
