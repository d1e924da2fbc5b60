// node tools/test/together.ts FILE…: runs test files one after another in this process. Loading and compiling
// the product takes longer than most files' tests, and so it happens once.
import { before, describe } from "node:test";
import { pathToFileURL } from "node:url";

// A file's tests and hooks become those of the suite that imports it.
const loads: Promise<unknown>[] = [];
for (const file of process.argv.splice(2)) {
  void describe(file, async () => {
    const load = Promise.allSettled(loads).then(() => import(pathToFileURL(file).href));
    loads.push(load);
    // Loading blocks the thread, which would disturb the tests that have begun.
    before(() => Promise.allSettled(loads));
    await load;
  });
}
