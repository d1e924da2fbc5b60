// Asks before a command does what it has just printed.
import { type Call, ExitError } from "../../io/command-line/index.ts";

/** @throws ExitError unless the user types yes. */
export async function askToContinue({ out, input }: Pick<Call, "out" | "input">): Promise<void> {
  out("Type yes to continue: ");
  let answer = "";
  for await (const chunk of input?.() ?? []) {
    answer += Buffer.from(chunk).toString();
    if (answer.includes("\n") || answer.length > 100) break;
  }
  if (!/^y(?:es)?$/i.test(answer.split("\n")[0]!.trim()))
    throw new ExitError(1, "nothing was done. To confirm in a script, pass --yes");
}
