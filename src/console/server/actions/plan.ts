import type { Recipe } from "../../../operations/values/index.ts";
import type { Edit } from "../reads/edit.ts";

export const previewedKeysMax = 20;

/** What an action will do. Making a plan changes nothing. */
export interface Plan {
  /** The revision of the preview. The page sends it back, to apply exactly the previewed change. */
  readonly at?: number;
  /** How many keys change, and the first of them. */
  readonly count?: number;
  readonly edits?: readonly Edit[];
  readonly steps?: readonly string[];
  readonly warnings?: readonly string[];
  /** Arguments that the user may switch on, each with the warning that is the reason to offer it. */
  readonly options?: readonly PlanOption[];
  /** The action cannot run until one of the options is switched on. */
  readonly isRefused?: boolean;
  /** What the user must still enter, or how their input was understood. */
  readonly prompt?: string;
  readonly recipe?: Recipe | undefined;
  /** Blocks the action until the user agrees to the arguments in `override`. */
  readonly conflict?: { readonly message: string; readonly override: object } | undefined;
  readonly run: () => Promise<unknown> | AsyncIterable<Progress>;
}

export interface PlanOption {
  readonly name: string;
  readonly label: string;
  readonly warning?: string | undefined;
}

export interface Progress {
  /** How many keys are changed so far. */
  readonly doneCount?: number;
  /** The work ended before it was complete: how far it got, why, and which keys remain. */
  readonly report?: { readonly summary: string; readonly notes: readonly string[] };
  /** A step that is done, with its result. */
  readonly stepResult?: string;
  /** A link for the page to download. */
  readonly link?: string;
}
