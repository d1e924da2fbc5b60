// Programs print addresses in the manual, and released programs keep printing theirs.
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { test } from "node:test";
import { filesMatching } from "../../tools/files.ts";
import { addressPattern, printedAddresses } from "../../tools/manual/addresses.ts";
import { forwardingPages } from "../../tools/manual/index-page.ts";
import { type Heading, headingsOf, linkPattern } from "../../tools/manual/markdown.ts";
import { root } from "../../tools/manual/site-tools.ts";
import { folderOf, lastRelease } from "../released/releases.ts";

const read = (path: string): string => readFileSync(join(root, path), "utf8");

/** Returns a page's headings, or for a forwarding page, the headings that it links to. */
function headingsAt(page: string): Heading[] {
  if (!forwardingPages.includes(page)) return headingsOf(read(page));
  return [...read(page).matchAll(linkPattern)].flatMap(([, target = ""]) => {
    const [file = "", anchor] = target.split("#");
    const headings = headingsOf(read(posix.join(posix.dirname(page), file)));
    if (anchor === undefined) return headings.slice(0, 1);
    return headings.filter((heading) => heading.anchor === anchor);
  });
}

function leadsToText(address: string): boolean {
  const [, quoted, page = ""] = [...address.matchAll(addressPattern)][0]!;
  if (!existsSync(join(root, page))) return false;
  return headingsAt(page).some(({ title }) => quoted === undefined || title === quoted);
}

test("every address that today's product prints leads to its text", () => {
  const addresses = printedAddresses();
  assert.ok(addresses.includes('"Lost quorum" in docs/recovery.md'));
  assert.deepEqual(
    addresses.filter((address) => !leadsToText(address)),
    [],
  );
});

test("every address that a release prints leads to its text, directly or through a forwarding page", () => {
  const files = filesMatching("test/released/*/addresses.txt");
  assert.ok(files.includes(`test/released/${folderOf(lastRelease)}/addresses.txt`));
  const addresses = new Set(files.flatMap((file) => read(file).trim().split("\n")));
  assert.deepEqual(
    [...addresses].filter((address) => !leadsToText(address)),
    [],
  );
});

test("a missing page, a missing heading and a heading that is not forwarded are found", () => {
  for (const address of [
    "docs/nothing.md",
    '"Lost quorum" in docs/install.md',
    '"Lost quorum" in docs/autopilot.md',
  ]) {
    assert.equal(leadsToText(address), false, address);
  }
});
