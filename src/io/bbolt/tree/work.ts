// The budget of one step of a commit.

/** How much may be done before the caller wants to be asked again: pages touched. */
export interface Work {
  left: number;
}
