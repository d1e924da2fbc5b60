// ctl/backup: `quorate backup` and `quorate restore`, for any etcd. They write nothing to a running cluster,
// and never replace a data directory.
import { runProgram, type Surroundings } from "../command-line/index.ts";
import { standardOutput } from "../printing/index.ts";
import { program } from "./program.ts";

/** Runs `backup …` or `restore …`, and returns the exit status. */
export async function runBackupCommand(
  argv: readonly string[],
  surroundings: Surroundings = standardOutput,
): Promise<number> {
  const status = await runProgram(program, argv, surroundings);
  await standardOutput.written();
  return status;
}
