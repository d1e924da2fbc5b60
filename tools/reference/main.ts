// npm run docs:reference: writes the pages of docs/reference that are made from the code.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../manual/site-tools.ts";
import { referencePages } from "./pages.ts";

for (const [name, text] of Object.entries(await referencePages())) {
  writeFileSync(join(root, "docs/reference", name), text);
  console.log(`docs/reference/${name}`);
}
