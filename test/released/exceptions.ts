// The tests of the last release that demand a wrong result. `npm run test:released` leaves them out.
// The list is emptied at each release.

/** `corrected` describes the wrong result. */
type Exception = { readonly file: string; readonly test: string; readonly corrected: string };

export const exceptions: readonly Exception[] = [];
