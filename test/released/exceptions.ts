// The tests of the last release that today's code fails on purpose. `npm run test:released` leaves them out.
// Only two reasons count (docs/promises.md). The list is emptied at each release.

type Reason =
  /** The wrong result that the test demands. */
  | { readonly corrected: string }
  /** The message or help text that the test quotes, and what it says today. */
  | { readonly wording: string };

type Exception = { readonly file: string; readonly test: string } & Reason;

const forcedUndo =
  "undo --force refused an import that a later one overlaps, which broke scripts of 0.3.0. " +
  "History cannot tell two such imports from two transfers.";

export const exceptions: readonly Exception[] = [
  ...["etcd", "quorate", "etcd's proxy", "quorate's proxy"].map((kind) => ({
    file: "test/client/leases.test.ts",
    test: `puts with a TTL leave no empty leases behind, and end no other key (${kind})`,
    corrected: "The client revoked such a lease, also after the program had given it another key.",
  })),
  {
    file: "test/operations/undo-application.test.ts",
    test: "only --partial or --exclude takes back a transaction on which a later one has built",
    corrected: forcedUndo,
  },
  {
    file: "test/operations/undo-application.test.ts",
    test: "no advice leads to a state that the application could not have made",
    corrected: forcedUndo,
  },
];
