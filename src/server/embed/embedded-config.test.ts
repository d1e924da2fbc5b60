import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { type Config, configFrom, flagTable, parseFlags } from "../config/index.ts";
import { embeddedConfig } from "./embedded-config.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-flags-"));
after(() => rmSync(folder, { recursive: true }));
const file = join(folder, "etcd.yml");
const embedder = { name: "the test" };

const sampleOf = ({
  kind,
  initial,
  choices,
}: NonNullable<ReturnType<typeof flagTable.get>>): string =>
  choices?.at(-1) ??
  {
    bool: String(initial !== "true"),
    uint: "7",
    int: "7",
    duration: "7s",
    urls: "http://127.0.0.1:7",
    string: "127.0.0.1:7",
    strings: "http://seven:7",
  }[kind];

/** The settings, or the refusal. */
async function outcomeOf(read: () => Config | Promise<Config>): Promise<unknown> {
  try {
    return { ...(await read()), given: undefined };
  } catch (error) {
    return (error as Error).message.replace(/^invalid value .* for flag \S+ /, "");
  }
}

test("every flag means what it means on a command line, even with a file, or causes one warning", async (t) => {
  const warn = t.mock.method(process, "emitWarning", () => {});
  writeFileSync(file, "{}");
  for (const spec of flagTable.values()) {
    if (spec.name === "config-file") continue;
    const flags = { "advertise-client-urls": "http://127.0.0.1:1", [spec.name]: sampleOf(spec) };
    const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    const expected = await outcomeOf(() => configFrom(parseFlags(words, {})));
    for (const before of [{}, { help: true }, { "config-file": file }]) {
      const outcome = await outcomeOf(() => embeddedConfig({ ...before, ...flags }, embedder));
      assert.deepEqual(outcome, expected, `${spec.name} after ${JSON.stringify(before)}`);
    }
  }
  assert.deepEqual(
    warn.mock.calls.map((call) => call.arguments[0]),
    ["help", "memory-mlock", "version"].map((name) => `the test ignores the flag ${name}`),
  );
});

test("a flag overrides the file, and the file a default", async () => {
  writeFileSync(file, "name: filed\ndata-dir: filed\nlog-level: warn\n");
  const defaults = { "log-level": "error", "log-format": "console" };
  const config = await embeddedConfig(
    { "config-file": file, name: "flag" },
    { ...embedder, defaults },
  );
  assert.deepEqual(
    [config.name, config.dataDirectory, config.logLevel, config.logFormat],
    ["flag", "filed", "warn", "console"],
  );
  await assert.rejects(embeddedConfig({ "config-file": `${file}.gone` }, embedder), /no such file/);
});
