// The licences of the libraries that dist/ contains.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const compare = (one, other) => (one < other ? -1 : 1);
const modulePath = /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/;

export function licenceTexts(root, chunks) {
  const ids = chunks.flatMap(({ moduleIds }) => moduleIds).map((id) => id.replaceAll("\\", "/"));
  const folders = new Set(
    ids.map((id) => modulePath.exec(id)?.[0]).filter((path) => path !== undefined),
  );
  return [...folders]
    .map(licenceOf)
    .toSorted(compare)
    .join(`\n${"-".repeat(80)}\n\n`);
}

function licenceOf(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const file = readdirSync(folder).find((each) => /^licen[cs]e(\.(md|txt))?$/i.test(each));
  const text = file === undefined ? "" : readFileSync(join(folder, file), "utf8").trim();
  return `${name} ${version} (${license})\n\n${text}\n`;
}
