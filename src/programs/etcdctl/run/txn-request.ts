// Parses the lines that `etcdctl txn` reads: comparisons, and requests. A request is a get, put or
// del with the same flags as the standalone command. An invalid line exits with 3, which is
// etcdctl's code for invalid input.
import { quoteText } from "../../../base/index.ts";
import {
  type Compare,
  CompareResult,
  CompareTarget,
  type CompareTargetUnion,
  makeCompare,
  makeDeleteRangeRequest,
  makePutRequest,
  makeRangeRequest,
  type RequestOp,
} from "../../../core/proto/index.ts";
import {
  type Call,
  type CommandSpec,
  ExitError,
  runProgram,
} from "../../../io/command-line/index.ts";
import { del, get, put } from "../commands/key-value.ts";
import { bytesOf } from "../../../terminal/input/index.ts";
import { counterOf, hexLease, readInteger } from "../input/integers.ts";
import { curlyQuoteHint, opensWithCurlyQuote, readQuoted, wordsOf } from "../input/quoted.ts";
import { deleteRequest, putRequest, rangeRequest } from "./key-value-requests.ts";

/** Parses one line of `etcdctl txn`. @throws ExitError if it is not a valid get, put or del */
export async function readRequest(call: Call, line: string): Promise<RequestOp> {
  const invalid = (text: string): ExitError => new ExitError(3, text, curlyQuoteHint(line));
  const words = wordsOf(line);
  // etcdctl says "compare" in this message too, although the line is a request.
  if (words.length < 2) throw invalid(`invalid txn compare request: ${line}`);
  if (words.some(opensWithCurlyQuote)) throw invalid(`invalid txn request: ${line}`);
  let request: RequestOp["request"];
  // The line goes through the normal command parser, with each command's action replaced by one
  // that only captures the request. The help group is dropped, because this program defines no
  // groups.
  const withReader = (
    spec: CommandSpec,
    read: (call: Call) => Promise<typeof request>,
  ): CommandSpec => {
    const { group: _, ...rest } = spec;
    return { ...rest, run: async (invocation) => void (request = await read(invocation)) };
  };
  const commands = [
    withReader(put, async (invocation) => {
      const value = await putRequest(invocation, () => Promise.resolve(new Uint8Array(0)));
      return { case: "requestPut", value: makePutRequest(value) };
    }),
    withReader(get, (invocation) =>
      Promise.resolve({ case: "requestRange", value: makeRangeRequest(rangeRequest(invocation)) }),
    ),
    withReader(del, async (invocation) => {
      const value = makeDeleteRangeRequest(await deleteRequest(invocation));
      return { case: "requestDeleteRange", value };
    }),
  ];
  const program = { use: "", short: "", commands, isSilentAboutErrors: true };
  const status = await runProgram(program, words, call);
  // Status 1 is a usage error, which is reported below. With a higher one, the command has rejected
  // its arguments and has already printed the reason.
  if (status > 1) throw new ExitError(status, "");
  if (request === undefined) throw invalid(`invalid txn request: ${line}`);
  return { request };
}

const targets = {
  ver: "version",
  version: "version",
  c: "createRevision",
  create: "createRevision",
  m: "modRevision",
  mod: "modRevision",
  val: "value",
  value: "value",
  lease: "lease",
} as const;
type Target = (typeof targets)[keyof typeof targets];

const numbers: Readonly<Record<Target, number>> = {
  version: CompareTarget.VERSION,
  createRevision: CompareTarget.CREATE,
  modRevision: CompareTarget.MOD,
  value: CompareTarget.VALUE,
  lease: CompareTarget.LEASE,
};

const results: Readonly<Record<string, number>> = {
  "=": CompareResult.EQUAL,
  "!=": CompareResult.NOT_EQUAL,
  ">": CompareResult.GREATER,
  "<": CompareResult.LESS,
};

/** One condition of a transaction: `mod("key") > "5"`. */
export function readComparison(line: string): Compare {
  const wrong = (text: string): ExitError => new ExitError(3, text, curlyQuoteHint(line));
  const malformed = `malformed comparison: ${line}`;
  const [, name, after] = /^([^(]*)\((.*)$/s.exec(line) ?? [];
  if (name === undefined || after === undefined) throw wrong(malformed);
  const key = readQuoted(after.trimStart());
  const [, sign = "", behind = ""] = /^\)\s+(\S+)\s*(.*)$/s.exec(key?.rest ?? "") ?? [];
  const value = readQuoted(behind);
  if (key === undefined || value === undefined) {
    const got = [key?.text ?? "", value?.text ?? ""].map(quoteText);
    throw wrong(`${malformed}; got ${name}(${got[0]}) ${sign} ${got[1]}`);
  }
  if (!Object.hasOwn(targets, name)) throw wrong(`${malformed} (unknown target ${name})`);
  const result = results[sign];
  if (result === undefined) throw wrong(`${malformed} (unknown operator ${sign})`);
  const target = targets[name as keyof typeof targets];
  const targetUnion = unionOf(target, value.text);
  if (targetUnion === undefined) throw wrong(`invalid txn compare request: ${line}`);
  return makeCompare({ key: bytesOf(key.text), result, target: numbers[target], targetUnion });
}

function unionOf(target: Target, text: string): CompareTargetUnion | undefined {
  if (target === "value") return { case: target, value: bytesOf(text) };
  if (target === "lease") return { case: target, value: hexLease(text, "bad lease ID") };
  const { value, error } = readInteger(text, { name: "ParseInt", base: 10 });
  return error === undefined ? { case: target, value: counterOf(value) } : undefined;
}
