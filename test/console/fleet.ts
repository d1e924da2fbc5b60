// A server, its console and real renderers, for the tests of delivery.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { type Etcd, op } from "../../src/client/index.ts";
import type { DeliverySummary } from "../../src/console/server/index.ts";
import { type Kind, ServerProcess } from "../e2e/server-process.ts";
import { type Job, Workspace } from "../operations/render-workspace.ts";
import { untilTrue } from "../until.ts";
import { answers, ask, startTestConsole } from "./test-console.ts";

export type Answer = DeliverySummary & { whyUnknown?: string };

export const reports = { prefix: "_quorate/delivery/" };
export const flags = ["--unsafe-no-fsync", "--bcrypt-cost=4"];

/** Such as `["1 of 2", "web2 gone"]`. */
export const brief = ({ whyUnknown, counts, exceptions }: Answer): string[] =>
  whyUnknown !== undefined
    ? [whyUnknown]
    : [
        `${counts.having} of ${counts.machines}`,
        ...exceptions.rows.map(({ name, state }) => `${name} ${state}`),
      ];

export const reportOf = async (etcd: Etcd, name: string) =>
  (await etcd.list({ prefix: `${reports.prefix}${name}/` }).all()).find(
    ({ key }) => !key.includes("~"),
  );

export const forged = (name: string, fields: object = {}): string =>
  JSON.stringify({
    version: 1,
    name,
    host: "host",
    file: "/app.env",
    prefixes: ["prod/"],
    keyHashes: [],
    revision: 1,
    contentRevision: 1,
    stale: null,
    reloadFailed: false,
    stopped: false,
    ...fields,
  });

export async function lookAt(url: string, revision: number, more: object = {}): Promise<Answer> {
  const request = { selection: { prefix: "" }, revision, ...more };
  for await (const answer of answers<Answer>(url, "delivery", request)) return answer;
  return assert.fail("no answer");
}

export async function startFleet(kind: Kind) {
  const server = await ServerProcess.start({ kind, flags });
  const testConsole = await startTestConsole([server.endpoint]);
  const { url, etcd } = testConsole;
  const space = new Workspace(server.endpoint);
  await etcd.txn().then(op.put("prod/a", "1"), op.put("prod/b", "1")).commit();
  const look = (revision: number, more?: object) => lookAt(url, revision, more);
  return {
    server,
    url,
    etcd,
    space,
    look,
    put: async (key: string, value: string) => (await etcd.put(key, value)).revision,
    render: (name: string, words = "prod/") =>
      space.start(`exec quorate render -o ${name}.env --watch --report ${name} ${words}`),
    shows: async (revision: number, ...expected: string[]): Promise<void> => {
      let seen: string[] = [];
      const isSeen = async () => isDeepStrictEqual((seen = brief(await look(revision))), expected);
      await untilTrue("the delivery", isSeen).catch((error: unknown) =>
        assert.deepEqual(seen, expected, String(error)),
      );
    },
    compact: async () => etcd.compact((await etcd.put("other", "")).revision),
    dismiss: (args: object | undefined) => ask(url, "run", { action: "dismiss", args }),
    /** Kills a renderer, and ends its lease without the wait. */
    async kill(job: Job, name: string): Promise<void> {
      job.child.kill("SIGKILL");
      await job.status;
      const report = await reportOf(etcd, name);
      if (report !== undefined) await etcd.leases.revoke(report.lease);
    },
    async [Symbol.asyncDispose]() {
      await space[Symbol.asyncDispose]();
      testConsole[Symbol.dispose]();
      await server.dispose();
    },
  };
}
