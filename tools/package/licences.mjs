// The libraries that dist/ contains, and their licences.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const compare = (one, other) => (one < other ? -1 : 1);
const modulePath = /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/;

/** The manifest of each library that is bundled into the chunks, with its `folder`. */
export function bundledLibraries(chunks) {
  const ids = chunks.flatMap(({ moduleIds }) => moduleIds).map((id) => id.replaceAll("\\", "/"));
  const folders = new Set(
    ids.map((id) => modulePath.exec(id)?.[0]).filter((path) => path !== undefined),
  );
  return [...folders].map((folder) => ({
    ...JSON.parse(readFileSync(join(folder, "package.json"), "utf8")),
    folder,
  }));
}

export const licenceTexts = (libraries) =>
  libraries
    .map(licenceOf)
    .toSorted(compare)
    .join(`\n${"-".repeat(80)}\n\n`);

function licenceOf({ name, version, license, folder }) {
  const file = readdirSync(folder).find((each) => /^licen[cs]e(\.(md|txt))?$/i.test(each));
  // If a package ships without its licence, the build fails until the text is added to licences/.
  const kept = new URL(`licences/${name.replace("@", "").replace("/", "-")}.txt`, import.meta.url);
  const text = readFileSync(file === undefined ? kept : join(folder, file), "utf8").trim();
  return `${name} ${version} (${license})\n\n${text}\n`;
}
