// Checks the pages that spell out Quorate's version.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { projectRoot } from "../project-root.ts";
import { userPages } from "./shell-page.ts";

const read = (path: string): string => readFileSync(join(projectRoot, path), "utf8");

test("the status, and each archive and image that a page names, have the package's version", () => {
  const { version } = JSON.parse(read("package.json")) as { version: string };
  const named = userPages().flatMap((page) =>
    (read(page).match(/(?<=quorate[-:]|This is version )\d+\.\d+\.\d+(-dev)?/g) ?? []).map(
      (found) => ({
        page,
        found,
      }),
    ),
  );
  for (const wanted of ["README.md", "docs/deploy.md"]) {
    assert.ok(
      named.some(({ page }) => page === wanted),
      `${wanted} names no version`,
    );
  }
  assert.deepEqual(
    named.filter(({ found }) => found !== version),
    [],
  );
});
