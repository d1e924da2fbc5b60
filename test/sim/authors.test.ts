// Authors in histories that fork. The seeds of whole clusters check them too.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runAuthorsSeed } from "../../sim/authors/scenario.ts";
import { hunt } from "../../sim/mutants/hunt.ts";
import { mutantNamed } from "../../sim/mutants/mutant-hook.ts";
import { scaled } from "../scale.ts";

test("an author is right or unknown through crashes, copies, forced starts and other programs", () => {
  const totals = { known: 0, unknown: 0, compacted: 0, forks: 0 };
  for (let seed = 1; seed <= scaled(10); seed++) {
    const { violation, counts } = runAuthorsSeed(seed);
    assert.ifError(
      violation && new Error(`npm run sim -- --authors --from ${seed}: ${violation.message}`),
    );
    for (const name of ["known", "unknown", "compacted", "forks"] as const)
      totals[name] += counts[name];
  }
  assert.ok(Math.min(...Object.values(totals)) > 0, JSON.stringify(totals));
});

for (const name of ["authors-of-any-run", "authors-without-stamp"]) {
  test(`the planted bug ${name} is caught`, () => {
    assert.equal(hunt(mutantNamed(name), 20).invariant, "an author is right or unknown");
  });
}
