// Decides whether a machine takes a canary or the stored settings. It does no I/O.
import { equalBytes } from "../../base/index.ts";
import type { StaleCode } from "../../settings/index.ts";

export interface Refusal {
  readonly step: "refused";
  readonly outcome: StaleCode;
  readonly reason: string;
}

interface Situation {
  readonly stored: Uint8Array;
  readonly lastGood: Uint8Array | undefined;
  /** True if the machine has this canary, or is about to get it. */
  readonly isTaken: boolean;
}

/** After any other step, a machine will not get the settings without help. */
const promisingSteps = new Set(["waiting", "queued", "trying", "starting", "healthy"]);

export class CanaryChoice {
  #refused: { readonly canary: string; readonly refusal: Refusal } | undefined;
  /** The canary that the machine had when the stored settings changed. */
  #suspended: string | undefined;
  /** Stored settings that are held back, or that the program has refused. */
  #unattainable: Uint8Array | undefined;

  refuse(canary: string, refusal: Refusal): void {
    this.#refused = { canary, refusal };
  }

  refusalOf(canary: string): Refusal | undefined {
    return this.#refused?.canary === canary ? this.#refused.refusal : undefined;
  }

  storedSettingsAreAt(step: string, content: Uint8Array): void {
    this.#unattainable = promisingSteps.has(step) ? undefined : content;
  }

  /**
   * Stored settings come before a canary, or the machine would go back to older ones than it has run. A new
   * canary does not wait for settings that the machine cannot get, because it may be their fix. A refused one
   * is admitted so that its refusal stays in the status.
   */
  admits(canary: string, { stored, lastGood, isTaken }: Situation): boolean {
    if (lastGood === undefined || equalBytes(stored, lastGood)) return true;
    if (this.refusalOf(canary) !== undefined) return true;
    if (this.#unattainable !== undefined && equalBytes(stored, this.#unattainable))
      return this.#suspended !== canary;
    if (isTaken) this.#suspended = canary;
    return false;
  }
}
