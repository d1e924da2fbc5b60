import assert from "node:assert/strict";
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { judge, testsReaching } from "./judge.ts";
import { type Mutant, mutantAt } from "./mutants.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "quorate-mutation-")));
after(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const source = `const base: number = 10;
export function sign(value: number): number {
  if (value > 99) return base;
  return value < 0 ? -1 : 1;
}
`;
const file = write("sign.mts", source);
const testOf = (name: string, value: number, sign: number): string =>
  write(
    `${name}.test.mts`,
    `import assert from "node:assert"; import { test } from "node:test"; import { sign } from "./sign.mts";
    test("${name}", async () => assert.equal(await sign(${value}), ${sign}));`,
  );
const [negative, positive] = [testOf("negative", -5, -1), testOf("positive", 5, 1)];

function mutant(original: string, replacement: string): Mutant {
  const start = source.indexOf(original);
  return mutantAt(file, source, { start, end: start + original.length }, replacement);
}

const mutants = ["10", "return base", "value < 0", "-1"].map((text) => mutant(text, ""));
const reaching = testsReaching(mutants, [negative, positive]);

test("a mutant meets only the files that reach its code", () => {
  assert.deepEqual(
    reaching.map((profiles) => profiles.map((profile) => profile.test)),
    [[negative, positive], [], [negative, positive], [negative]],
  );
});

test("a mutant is killed by the test that fails, and survives if none does", () => {
  const judged = (replacement: string) => judge(mutant("value < 0", replacement), reaching[2]!);
  assert.deepEqual(judged("true"), { verdict: "killed", detail: "positive" });
  assert.deepEqual(judged("value <= 0"), { verdict: "survived" });
});

test("an endless loop and an endless wait time out", () => {
  for (const hang of ["(() => { for (;;); })()", "new Promise(() => setInterval(() => {}, 1e6))"]) {
    assert.equal(judge(mutant("-1", hang), reaching[3]!, 1000).verdict, "timed out");
  }
});

test("tests that fail without a mutant are an error", () => {
  assert.throws(() => testsReaching(mutants, [testOf("wrong", 5, 2)]), /without a mutant: wrong/);
});
