// Chooses the form of diff.
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { withErrorsApart } from "../../command-support/index.ts";
import { diffEnvironments } from "./environments.ts";
import { diffRevisions } from "./revisions.ts";

/** Like diff(1), it exits with 1 if something differs, and with 2 after an error. */
export const diff = (call: Call): Promise<number | void> =>
  withErrorsApart(() => {
    if (call.arguments.length === 2) return diffEnvironments(call);
    if (call.flags.isChanged("app")) throw new ExitError(128, "--app requires two environments");
    return diffRevisions(call);
  });
