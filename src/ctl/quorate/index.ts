// ctl/quorate: Quorate's own commands, such as showing and reverting the history of keys. They work
// with any etcd. They never overwrite a concurrent change, they escape stored data, and they report
// compacted history.
import { runProgram, type Surroundings } from "../command-line/index.ts";
import { standardOutput } from "../etcdctl/cluster/index.ts";
import { program } from "./program.ts";

/** Runs `quorate NAME …` for a command of this room; the answer is the status to end with. */
export async function runOwnCommand(
  argv: readonly string[],
  surroundings: Surroundings = standardOutput,
): Promise<number> {
  const status = await runProgram(program, argv, surroundings);
  await standardOutput.written();
  return status;
}

export async function helpOf(name: string): Promise<string> {
  let text = "";
  const out = (data: string | Uint8Array): void => void (text += String(data));
  await runProgram(program, [name, "--help"], { ...standardOutput, out });
  return text;
}
