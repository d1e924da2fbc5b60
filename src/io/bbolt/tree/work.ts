// The budget of one step of a commit or a walk.
import type { PageRequest } from "../pages/page-loader.ts";

/** Starts to load pages in the background. Returns true if the step should end and wait for them. */
export type Prefetch = (request: PageRequest) => boolean;

export interface Work {
  /** The number of pages that may still be touched before yielding to the caller. */
  left: number;
  /** Called with pages that are about to be read. */
  prefetch?: Prefetch | undefined;
}
