// programs/etcdutl: the tool for the files of stopped members. Commands, flags, texts and exit codes match
// Go's etcdutl. Inspecting a file never changes it. The module `offline` does the work.
import { runProgram } from "../../io/command-line/index.ts";
import { standardOutput } from "../../terminal/printing/index.ts";
import { program } from "./program.ts";

/** Runs one command line, without the program's name, and returns the exit code. */
export async function runEtcdutl(argv: readonly string[]): Promise<number> {
  const status = await runProgram(program, argv, standardOutput);
  await standardOutput.written();
  return status;
}
