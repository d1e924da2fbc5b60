// Plants faults in a copy of the built server. The log alone must lead to the line of the source.
import assert from "node:assert/strict";
import { cpSync, mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { etcdctl } from "../e2e/command.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { projectRoot } from "../project-root.ts";
import { until } from "../until.ts";

/** Every fault goes at the start of this function, on the same line, so that the source map still fits. */
const site = { file: "src/server/rpc/kv/reads.ts", name: "readingInSteps" };
const sourceLines = readFileSync(join(projectRoot, site.file), "utf8").split("\n");
const line = 1 + sourceLines.findIndex((text) => text.includes(`function* ${site.name}(`));

interface LogLine {
  readonly level: string;
  readonly msg: string;
  readonly error?: string;
  readonly stacktrace?: string;
}

/** Returns the one line with a stack. `ends` says whether the member must exit. */
async function faultOf(statement: string, { ends }: { ends: boolean }): Promise<LogLine> {
  using folder = mkdtempDisposableSync(join(tmpdir(), "quorate (copy) "));
  const dist = join(folder.path, "dist");
  cpSync(join(projectRoot, "dist"), dist, { recursive: true });
  const head = new RegExp(String.raw`function\* ${site.name}\(.*\{`);
  for (const name of readdirSync(dist).filter((each) => each.endsWith(".js"))) {
    const code = readFileSync(join(dist, name), "utf8");
    if (head.test(code)) writeFileSync(join(dist, name), code.replace(head, `$& ${statement};`));
  }
  const program = join(dist, "etcd.js");
  await using server = await ServerProcess.start({
    kind: "quorate",
    program,
    wrapper: [process.execPath],
  });
  await etcdctl(server.endpoint, ["put", "a"], { input: "v".repeat(500_000) });
  await etcdctl(server.endpoint, ["get", "a", "--command-timeout=5s"]);
  await until("the fault is logged", async () => server.log.includes('"stacktrace"'));
  if (ends) assert.equal((await server.exited).code, 1);
  const lines = server.log.trimEnd().split("\n");
  const faults = lines.map((text) => JSON.parse(text) as LogLine).filter((each) => each.stacktrace);
  assert.equal(faults.length, 1, server.log);
  assert.ok(faults[0]!.stacktrace!.includes(`${site.file}:${line}`), server.log);
  return faults[0]!;
}

test("an exception in a handler is logged with its stack and its cause", async () => {
  const statement = 'throw new Error("planted", { cause: new RangeError("the cause") })';
  const { level, error, stacktrace } = await faultOf(statement, { ends: false });
  assert.deepEqual([level, error], ["error", "planted"]);
  assert.match(stacktrace!, /\ncaused by: RangeError: the cause\n +at readingInSteps/);
});

test("an exception that nothing catches ends the member with one line of JSON", async () => {
  const { level, msg } = await faultOf("setImmediate(() => null.planted)", { ends: true });
  assert.deepEqual([level, msg], ["fatal", "unexpected error; exiting"]);
});

test("so does a rejection that nothing handles", async () => {
  const { error } = await faultOf('Promise.reject(new Error("planted"))', { ends: true });
  assert.equal(error, "planted");
});
