// The tests of the last release that today's code fails on purpose. `npm run test:released` leaves them out.
// Only two reasons count (docs/promises.md). The list is emptied at each release.

type Reason =
  /** The wrong result that the test demands. */
  | { readonly corrected: string }
  /** The message or help text that the test quotes, and what it says today. */
  | { readonly wording: string };

type Exception = { readonly file: string; readonly test: string } & Reason;

export const exceptions: readonly Exception[] = [];
