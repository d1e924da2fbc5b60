// One request of a transaction: a line of get, put or del with the flags they have as commands.
import {
  makeDeleteRangeRequest,
  makePutRequest,
  makeRangeRequest,
  type RequestOp,
} from "../../../core/proto/index.ts";
import { type Call, type CommandSpec, ExitError, runProgram } from "../../command-line/index.ts";
import { del, get, put } from "../commands/key-value.ts";
import { curlyQuoteHint, opensWithCurlyQuote, wordsOf } from "../input/words.ts";
import { deleteRequest, putRequest, rangeRequest } from "./key-value-requests.ts";

/** Parses one line of `etcdctl txn`. @throws ExitError if it is not a valid get, put or del */
export async function readRequest(call: Call, line: string): Promise<RequestOp> {
  const invalid = (text: string): ExitError => new ExitError(3, text, curlyQuoteHint(line));
  const words = wordsOf(line);
  if (words.length < 2) throw invalid(`invalid txn compare request: ${line}`);
  if (words.some(opensWithCurlyQuote)) throw invalid(`invalid txn request: ${line}`);
  let request: RequestOp["request"];
  const withReader = (
    spec: CommandSpec,
    read: (call: Call) => Promise<typeof request>,
  ): CommandSpec => {
    const { group: _, ...rest } = spec;
    return { ...rest, run: async (one) => void (request = await read(one)) };
  };
  const commands = [
    withReader(put, async (one) => {
      const value = await putRequest(one, () => Promise.resolve(new Uint8Array(0)));
      return { case: "requestPut", value: makePutRequest(value) };
    }),
    withReader(get, (one) =>
      Promise.resolve({ case: "requestRange", value: makeRangeRequest(rangeRequest(one)) }),
    ),
    withReader(del, async (one) => {
      const value = makeDeleteRangeRequest(await deleteRequest(one));
      return { case: "requestDeleteRange", value };
    }),
  ];
  const program = { use: "", short: "", commands, isSilentAboutErrors: true };
  const status = await runProgram(program, words, call);
  if (status > 1) throw new ExitError(status, "");
  if (request === undefined) throw invalid(`invalid txn request: ${line}`);
  return { request };
}
