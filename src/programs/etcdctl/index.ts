// programs/etcdctl: the command line client, for any etcd. Commands, flags, texts, formats and exit codes
// match Go's etcdctl 3.7. It loads only what a command needs, and writes all output before it returns.
// It never exits the process.
import { runProgram, type ProcessIo } from "../../io/command-line/index.ts";
import { exactArguments } from "../../terminal/input/index.ts";
import { standardOutput } from "../../terminal/printing/index.ts";
import { program } from "./program.ts";

/** Runs one command line, without the program's own name, and returns the exit status. */
export async function runEtcdctl(
  argv: readonly string[],
  surroundings: ProcessIo = standardOutput,
): Promise<number> {
  const status = await runProgram(program, exactArguments(argv), surroundings);
  await standardOutput.written();
  return status;
}
