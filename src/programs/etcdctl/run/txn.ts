// txn: conditions and requests from standard input, a line each; empty lines end the three parts.
import { methods } from "../../../client/wire/index.ts";
import type { Compare, RequestOp } from "../../../core/proto/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { connect } from "../cluster/client.ts";
import { inputOf } from "../../../terminal/input/index.ts";
import { txnView } from "../print/key-value.ts";
import { readComparison, readRequest } from "./txn-request.ts";

const partsHint =
  "a script has three parts (compares, success, failure), each ended by an empty line (LF or CRLF)";

export async function txn(call: Call): Promise<void> {
  if (call.arguments.length > 0) throw new ExitError(128, "txn command does not accept argument");
  using client = await connect(call);
  const prompt = (text: string): void => {
    if (call.flags.bool("interactive")) call.out(`${text}\n`);
  };
  prompt("compares:");
  const compare = await readPart<Compare>(call, (line) => Promise.resolve(readComparison(line)));
  prompt("success requests (get, put, del):");
  const success = await readPart<RequestOp>(call, (line) => readRequest(call, line));
  prompt("failure requests (get, put, del):");
  // The last part may end with the file.
  const failure = await readPart<RequestOp>(call, (line) => readRequest(call, line), {
    isLast: true,
  });
  client.show(txnView, await client.ask(methods.txn, { compare, success, failure }));
}

async function readPart<Item>(
  call: Call,
  read: (line: string) => Promise<Item>,
  { isLast = false } = {},
): Promise<Item[]> {
  const items: Item[] = [];
  for (;;) {
    const line = await inputOf(call).line();
    if ((line === undefined || line.lacksLineEnd) && !isLast)
      throw new ExitError(3, "EOF", partsHint);
    const text = line?.text.trim() ?? "";
    if (text !== "") items.push(await read(text));
    if (text === "" || line?.lacksLineEnd === true) return items;
  }
}
