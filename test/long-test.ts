// For a test that repeats a behaviour which `npm test` checks elsewhere, or that checks Go's etcd itself.
import { test, type TestContext } from "node:test";

/**
 * Declares a test of the long tier. Unless its file also imports test/tier.ts, the long tier runs only such
 * tests of the file, so they must not build on the others.
 */
export function longTest(name: string, body: (t: TestContext) => void | Promise<void>): void {
  if (process.env["QUORATE_LONG"] === "1") void test(`${name} (long)`, body);
}
