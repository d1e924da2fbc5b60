import { methods } from "../../../client/wire/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { connect } from "../cluster/client.ts";
import { counterOf, readInteger } from "../input/integers.ts";

export async function compaction(call: Call): Promise<void> {
  const [text, ...more] = call.arguments;
  if (text === undefined || more.length > 0) {
    throw new ExitError(128, "compaction command needs 1 argument");
  }
  const { value, error } = readInteger(text, { name: "ParseInt", base: 10 });
  if (error !== undefined) throw new ExitError(1, error);
  using client = await connect(call);
  const request = { revision: counterOf(value), physical: call.flags.bool("physical") };
  await client.ask(methods.compact, request);
  call.out(`compacted revision ${value}\n`);
}
