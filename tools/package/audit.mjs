// npm run audit [-- FILE.cdx.json]: runs `npm audit` on the libraries that are bundled into the programs, and on no
// tool of development. Without a file it audits this clone's build.
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { npmCommand, root } from "../runtime.mjs";

const [file = join(root, "dist/sbom.cdx.json")] = process.argv.slice(2);
const libraries = librariesOf(resolve(process.env.INIT_CWD ?? ".", file));

function librariesOf(path) {
  try {
    const { components = [] } = JSON.parse(readFileSync(path, "utf8"));
    const found = components.filter(({ purl }) => purl?.startsWith("pkg:npm/"));
    if (found.length === 0) throw new Error("it lists no library from npm");
    return found;
  } catch (error) {
    console.error(`cannot audit ${file}: ${error.message}`);
    return process.exit(1);
  }
}

// A second version of a library needs an alias.
const aliasOf = ({ name }, at) =>
  libraries.findIndex((other) => other.name === name) === at ? name : `${name}-${at}`;
const dependencies = Object.fromEntries(
  libraries.map((each, at) => [aliasOf(each, at), `npm:${each.name}@${each.version}`]),
);
const packages = Object.fromEntries(
  libraries.map(({ name, version }, at) => [
    `node_modules/${aliasOf({ name }, at)}`,
    { name, version },
  ]),
);

const folder = mkdtempSync(join(tmpdir(), "quorate-audit-"));
try {
  const lock = { lockfileVersion: 3, packages: { "": { dependencies }, ...packages } };
  writeFileSync(join(folder, "package.json"), JSON.stringify({ dependencies }));
  writeFileSync(join(folder, "package-lock.json"), JSON.stringify(lock));
  console.error(`auditing ${libraries.length} bundled libraries`);
  const audit = npmCommand("audit", "--package-lock-only", `--prefix=${folder}`);
  process.exitCode = spawnSync(...audit, { stdio: "inherit" }).status ?? 1;
} finally {
  rmSync(folder, { recursive: true });
}
