// The calls of locks and elections with a deadline, by JSON and by jetcd.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { javaSuite } from "../clients/java.ts";
import { folderOf } from "../clients/suite.ts";

export interface LockCall {
  readonly method: "lock" | "unlock" | "campaign" | "resign" | "revoke";
  readonly endpoint: string;
  readonly deadlineMs: number;
  readonly name: string;
  readonly lease: number;
  /** When a candidate's key was created. */
  readonly revision: number;
  readonly token?: string | undefined;
}

/** Resolves with the revision of an elected candidate's key, else with 0. Rejects if the call fails. */
export type Caller = (call: LockCall) => Promise<number>;

export const base64 = (text: string): string => Buffer.from(text).toString("base64");
export const keyOf = ({ name, lease }: Pick<LockCall, "name" | "lease">): string =>
  `${name}/${lease.toString(16)}`;

/** A JSON client gives up by closing its connection. */
export async function post<Answer>(
  { endpoint, deadlineMs, token }: Pick<LockCall, "endpoint" | "deadlineMs" | "token">,
  path: string,
  body: object,
): Promise<Answer> {
  const sent = request(`http://${endpoint}/v3/${path}`, {
    method: "POST",
    agent: false,
    headers: token === undefined ? {} : { authorization: token },
    signal: AbortSignal.timeout(deadlineMs),
  });
  sent.on("error", () => {}).end(JSON.stringify(body));
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  const answer = await json(response);
  if (response.statusCode !== 200) throw new Error(`${path}: ${JSON.stringify(answer)}`);
  return answer as Answer;
}

export const callByJson: Caller = async (call) => {
  const { lease, revision: rev } = call;
  const [name, key] = [base64(call.name), base64(keyOf(call))];
  const [path, body] = (
    {
      lock: ["lock/lock", { name, lease }],
      unlock: ["lock/unlock", { key }],
      campaign: ["election/campaign", { name, lease }],
      resign: ["election/resign", { leader: { name, key, rev, lease } }],
      revoke: ["lease/revoke", { ID: lease }],
    } as const
  )[call.method];
  return Number((await post<{ leader?: { rev: string } }>(call, path, body)).leader?.rev ?? 0);
};

export async function startJetcd(): Promise<{ call: Caller } & Disposable> {
  const folder = folderOf(javaSuite);
  await javaSuite.fetch(folder);
  const classes = `${join(folder, "classes")}:${readFileSync(join(folder, "classpath"), "utf8")}`;
  const child = spawn("java", ["-XX:TieredStopAtLevel=1", "-cp", classes, "Impatient"], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  const calls: PromiseWithResolvers<number>[] = [];
  createInterface(child.stdout).on("line", (line) => {
    const [number, outcome, revision] = line.split(" ");
    if (outcome === "ok") calls[Number(number)]!.resolve(Number(revision));
    else calls[Number(number)]?.reject(new Error(line));
  });
  child.on("exit", () => {
    for (const { reject } of calls) reject(new Error("jetcd has exited"));
  });
  return {
    call: (call) => {
      const { method, endpoint, deadlineMs, name, lease, revision } = call;
      const words = [
        calls.length,
        method,
        endpoint,
        deadlineMs,
        name,
        lease,
        keyOf(call),
        revision,
      ];
      child.stdin.write(`${words.join(" ")}\n`);
      calls.push(Promise.withResolvers());
      return calls.at(-1)!.promise;
    },
    [Symbol.dispose]: () => void child.kill("SIGKILL"),
  };
}
