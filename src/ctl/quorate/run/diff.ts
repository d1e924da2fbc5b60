// Chooses the form of diff.
import type { Call } from "../../../io/command-line/index.ts";
import { withErrorsApart } from "../exit-codes.ts";
import { diffPrefixes } from "./environments.ts";
import { diffRevisions } from "./revisions.ts";

/** Like diff(1), it exits with 1 if something differs, and with 2 after an error. */
export const diff = (call: Call): Promise<number | void> =>
  withErrorsApart(() => (call.arguments.length === 2 ? diffPrefixes(call) : diffRevisions(call)));
