// Asks a new server every question as every user, and prints who was permitted.
import assert from "node:assert/strict";
import { join } from "node:path";
import {
  decodeAuthenticateResponse,
  decodeMemberListResponse,
  decodeRangeResponse,
  decodeWatchResponse,
} from "../../src/core/proto/index.ts";
import { type Answer, type Call, Caller } from "./caller.ts";
import { questionsFor, setUp, users } from "./questions.ts";

export const recordedPath = join(import.meta.dirname, "recorded.txt");

const letters: Readonly<Record<string, string>> = {
  "7 etcdserver: permission denied": "-",
  "3 etcdserver: user name is empty": "e",
  "16 etcdserver: invalid auth token": "t",
};

function outcomeOf([method]: Call, answer: Answer): string {
  // etcd ends this stream without an error where we name the cause.
  if (method === "Observe") return typeof answer === "string" ? "-" : "+";
  if (typeof answer === "string") return letters[answer] ?? `(${answer})`;
  if (method !== "Watch") return "+";
  const { canceled, cancelReason } = decodeWatchResponse(answer);
  return canceled ? `(${cancelReason})` : "+";
}

/** Returns a line for each question: an outcome for each user, and the number of new revisions. */
export async function permissionMatrix(url: string): Promise<string[]> {
  using caller = new Caller(url);
  const must = async (call: Call, token?: string): Promise<Uint8Array> => {
    const answer = await caller.ask(call, token);
    if (typeof answer === "string") assert.fail(`${JSON.stringify(call)}: ${answer}`);
    return answer;
  };
  const logIn = async (name: string): Promise<string> =>
    decodeAuthenticateResponse(await must(["Authenticate", { name, password: name }])).token;

  const { peerURLs } = decodeMemberListResponse(await must(["MemberList", {}])).members[0]!;
  for (const call of setUp) await must(call);
  const root = await logIn("root");
  const tokens = new Map<string, string | undefined>([["anonymous", undefined]]);
  for (const name of Object.keys(users)) tokens.set(name, await logIn(name));
  await must(["UserDelete", { name: "deleted" }], root);
  const currentRevision = async (): Promise<number> =>
    decodeRangeResponse(await must(["Range", { key: btoa("a") }], root)).header!.revision;

  const legend = Object.entries(letters).map(([status, letter]) => `${letter} is ${status}`);
  const lines = [`users: ${[...tokens.keys()].join(" ")}`, "+ is permitted", ...legend];
  let revision = await currentRevision();
  for (const { name, call, before = [], undo = [] } of questionsFor(peerURLs)) {
    for (const each of before) await must(each, root);
    let outcomes = "";
    for (const token of tokens.values()) {
      const outcome = outcomeOf(call, await caller.ask(call, token));
      if (outcome === "+") for (const each of undo) await must(each, root);
      outcomes += outcome;
    }
    const previous = revision;
    revision = await currentRevision();
    lines.push(`${name}: ${outcomes} ${revision - previous}`);
  }
  return lines;
}
