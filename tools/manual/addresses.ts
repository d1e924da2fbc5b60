// The places in the manual that messages, alert rules and installed files send their readers to.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { filesMatching } from "../files.ts";
import { root } from "./site-tools.ts";

/** Matches `docs/PAGE.md` and `"HEADING" in docs/PAGE.md`. The groups are the heading and the page. */
export const addressPattern = /(?:"([A-Z][^"\n]+)" in )?(docs\/[a-z0-9/-]+\.md)/g;

const sourceComment = /^\s*(\/\/|\/?\*).*/gm;

/** Returns each address in today's product once, in sorted order. */
export function printedAddresses(): string[] {
  const files = filesMatching([
    "src/**/*.{ts,tsx}",
    "deploy/**/*.{conf,md,service,tpl,txt,yaml,yml}",
    "deploy/production/issue",
  ]).filter((file) => !file.endsWith(".test.ts"));
  const addresses = files.flatMap((file) => {
    const text = readFileSync(join(root, file), "utf8").replaceAll(sourceComment, "");
    return text.match(addressPattern) ?? [];
  });
  return [...new Set(addresses)].toSorted();
}
