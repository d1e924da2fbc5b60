// Programs print addresses in the manual.
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { addressPattern, printedAddresses } from "../../tools/manual/addresses.ts";
import { headingsOf } from "../../tools/manual/markdown.ts";
import { root } from "../../tools/manual/site-tools.ts";

function leadsToText(address: string): boolean {
  const [, quoted, page = ""] = [...address.matchAll(addressPattern)][0]!;
  if (!existsSync(join(root, page))) return false;
  const headings = headingsOf(readFileSync(join(root, page), "utf8"));
  return headings.some(({ title }) => quoted === undefined || title === quoted);
}

test("every address that the product prints leads to its text", () => {
  const addresses = printedAddresses();
  assert.ok(addresses.includes('"Lost quorum" in docs/recovery.md'));
  assert.deepEqual(
    addresses.filter((address) => !leadsToText(address)),
    [],
  );
});

test("a missing page and a missing heading are found", () => {
  for (const address of ["docs/nothing.md", '"Lost quorum" in docs/install.md'])
    assert.equal(leadsToText(address), false, address);
});
