import { runProgram, type ProcessIo } from "../../io/command-line/index.ts";
import { standardOutput } from "../../terminal/printing/index.ts";
import { program } from "./program.ts";

/** Runs one command line, without the program's name, and returns the exit code. */
export async function runQuorate(
  argv: readonly string[],
  surroundings: ProcessIo = standardOutput,
): Promise<number> {
  const status = await runProgram(program, argv, surroundings);
  await standardOutput.written();
  return status;
}
