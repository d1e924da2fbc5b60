// The budget of one step of a commit.

/** The number of pages that may still be touched before yielding to the caller. */
export interface Work {
  left: number;
}
