// Emits type declarations for only the modules that the library entry points reach.
import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";

const importedModule = /(?:from|import\()\s*"(\.[^"]+)\.ts"/g;

/** Writes `types/…` under `directory`. `entries` are paths from the root. */
export function writeDeclarations(root, entries, directory) {
  const all = mkdtempSync(join(root, ".declarations-"));
  const configuration = {
    extends: "../tsconfig.json",
    compilerOptions: {
      noEmit: false,
      emitDeclarationOnly: true,
      // `npm run types` does the type checking.
      noCheck: true,
      rootDir: "../src",
      outDir: ".",
      removeComments: false,
      // The types of bundled libraries are not shipped, so no declaration may lead to them.
      stripInternal: true,
    },
    include: [],
    files: entries.map((path) => `../${path}`),
  };
  try {
    writeFileSync(join(all, "tsconfig.json"), JSON.stringify(configuration));
    const compiler = join(root, "node_modules/typescript/bin/tsc");
    const done = spawnSync(process.execPath, [compiler, "-p", all], { stdio: ["ignore", 2, 2] });
    if (done.status !== 0) throw new Error("tsc found errors in the types of the package");
    copyReached(all, entries, join(directory, "types"));
  } finally {
    rmSync(all, { recursive: true });
  }
}

function copyReached(all, entries, types) {
  const reached = new Set(entries.map((path) => path.replace(/^src\/(.*)\.ts$/, "$1")));
  for (const name of reached) {
    const file = `${name}.d.ts`;
    mkdirSync(dirname(join(types, file)), { recursive: true });
    copyFileSync(join(all, file), join(types, file));
    for (const [, other] of readFileSync(join(all, file), "utf8").matchAll(importedModule)) {
      reached.add(posix.join(posix.dirname(name), other));
    }
  }
}
