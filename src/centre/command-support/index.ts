// centre/command-support: what the commands of `quorate` share: their connection, their exit codes, and times as arguments.
export { withEtcd } from "./cluster.ts";
export { Refusal, withErrorsApart } from "./exit-codes.ts";
export {
  compactedListing,
  momentOf,
  neededRevisionOf,
  pagesAt,
  revisionOf,
  sinceOf,
  timeWords,
} from "./moments.ts";
