import type { Recipe } from "../../../operations/values/index.ts";
import type { Edit } from "../reads/edit.ts";

export const previewedKeysMax = 20;

/** What an action will do. Making a plan changes nothing. */
export interface Plan {
  /** The revision that was looked at. The page sends it back, to get exactly the previewed change. */
  readonly at?: number;
  /** How many keys change, and the first of them. */
  readonly count?: number;
  readonly edits?: readonly Edit[];
  readonly steps?: readonly string[];
  readonly warnings?: readonly string[];
  readonly recipe?: Recipe | undefined;
  /** Blocks the action until the user agrees to the arguments in `override`. */
  readonly conflict?: { readonly message: string; readonly override: object } | undefined;
  readonly run: () => Promise<unknown> | AsyncIterable<Progress>;
}

export interface Progress {
  /** A step that is done, with its result. */
  readonly stepResult?: string;
  /** A link for the page to download. */
  readonly link?: string;
}
