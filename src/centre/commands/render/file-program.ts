// A program that reads render's file, as a rollout sees it.
import { rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { escapeForTerminal } from "../../../base/index.ts";
import type { Health, Program, SavedName } from "../../rollout/index.ts";
import { OperationError } from "../../../connection/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import { digestOf, readRegularFile } from "./digests.ts";
import { CheckFailedError, type OutputFile } from "./output-file.ts";
import { programEnvironment } from "./program-environment.ts";
import { writePrivateFile } from "./replace-file.ts";
import { stateDirectory } from "./state-directory.ts";

export function writeFailureOf(error: unknown) {
  if (!(error instanceof OperationError)) throw error;
  const outcome = error instanceof CheckFailedError ? "check-failed" : "write-failed";
  return { outcome, reason: error.message } as const;
}

/** The last good settings may contain secrets, so their copy is private, and exists only while the file differs. */
export function fileProgram(
  call: Call,
  file: OutputFile,
  healthCheck: (environment: NodeJS.ProcessEnv) => Promise<Health>,
): Program {
  const output = resolve(call.flags.string("output"));
  const { environment } = call;
  const pathOf = async (name: SavedName): Promise<string> =>
    join(
      await stateDirectory({ environment, output, mayCreate: true }),
      `${digestOf(output)}.${name}`,
    );
  let hasWarned = false;
  return {
    inspect: () => file.read(),
    check: () => healthCheck({ ...programEnvironment(call), QUORATE_FILE: output }),
    async deliver(content, { isLastGood }) {
      try {
        const { outcome } = await file.update(content, { skipsCheck: isLastGood });
        if (outcome === "written") call.err(`wrote ${file.name}\n`);
      } catch (error) {
        return writeFailureOf(error);
      }
      const reason = call.flags.string("reload") === "" ? undefined : await file.reload();
      return reason === undefined ? undefined : { outcome: "reload-failed", reason };
    },
    load: (name) =>
      pathOf(name)
        .then(readRegularFile)
        .catch(() => undefined),
    async save(name, content) {
      try {
        const path = await pathOf(name);
        await (content === undefined ? rm(path, { force: true }) : writePrivateFile(path, content));
      } catch (error) {
        if (hasWarned) return;
        hasWarned = true;
        call.err(
          `warning: cannot keep the last good settings: ${escapeForTerminal((error as Error).message)}. ` +
            "After a restart, this process cannot go back to them. Set XDG_STATE_HOME to a writable directory\n",
        );
      }
    },
  };
}
