// Works out what a report says about the canary of its group. It does no I/O.
import { type CanaryReport, hasTakenCanary, staleCodes } from "../../settings/index.ts";

export class CanaryProgress {
  /** What the report says. */
  state: CanaryReport;
  /** What the last read has found, or what came of trying it. */
  #found: CanaryReport;
  /** The revision of the request that is in the file, or 0. */
  #inFile = 0;
  /** The same for the last reload that has succeeded. */
  #reloaded = 0;
  /** The last request that the program may have. It is 0 once a file without one has been reloaded. */
  #mayHave = 0;

  constructor(group: string) {
    this.state = { group, revision: 0, state: "none" };
    this.#found = this.state;
  }

  /** True while a canary that came or went still needs its reload. */
  get isChanging(): boolean {
    return this.#inFile !== this.#reloaded;
  }

  /** The machine will deliver the stored keys, for this reason. */
  notTaken(found: CanaryReport): void {
    this.#found = found;
  }

  /** `taken` is undefined if the file has the stored keys. */
  fileIsCurrent(taken: CanaryReport | undefined): void {
    this.#inFile = taken?.revision ?? 0;
    if (taken === undefined) return;
    this.#found = taken;
    this.#mayHave = taken.revision;
  }

  /** `isReloaded` says that the program is known to have the file. */
  update({ isReloaded }: { readonly isReloaded: boolean }): void {
    if (isReloaded) {
      this.#reloaded = this.#inFile;
      this.#mayHave = this.#inFile;
    }
    const found = this.#found;
    const isRefused = staleCodes.some((code) => code === found.state);
    const isInEffect = hasTakenCanary(found) ? isReloaded : this.#mayHave === 0;
    const pending = { ...found, revision: this.#mayHave, state: "pending" };
    this.state = isRefused || isInEffect ? found : pending;
  }
}
