// Quorate's version is set in package.json, and etcd's in src/release/index.ts. Some files cannot read
// them from there. `node tools/run.mjs tools/release/versions.ts` writes those copies, and
// versions.test.ts finds a stale one.
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { etcdVersion } from "../../src/release/index.ts";

export interface Versions {
  readonly quorate: string;
  readonly etcd: string;
}

interface Place {
  readonly of: keyof Versions;
  readonly files: readonly string[];
  /** Expressions for the text before and after the number. */
  readonly before: string;
  readonly after?: string;
}

const pages = ["README.md", "docs/**/*.md", "deploy/**/*.md", "examples/**/*.md"];

/** A sentence about one release, such as the version that a benchmark measured, is not a copy. */
const places: readonly Place[] = [
  {
    of: "quorate",
    files: ["package{,-lock}.json"],
    before: String.raw`"name": "quorate",\s+"version": "`,
  },
  { of: "quorate", files: ["deploy/helm/quorate/Chart.yaml"], before: "^(?:version|appVersion): " },
  { of: "quorate", files: ["deploy/compose.yaml"], before: "localhost/quorate:" },
  // The names of archives and the tags of images.
  { of: "quorate", files: pages, before: "quorate[-:.]" },
  { of: "quorate", files: ["README.md"], before: "This is version " },
  { of: "etcd", files: pages, before: "[:` ]", after: String.raw`-quorate\.|-0\x60` },
  { of: "etcd", files: ["docs/compatibility.md"], before: "^# Differences from etcd " },
  { of: "etcd", files: ["docs/internals/testing.md"], before: "builds etcd " },
  { of: "etcd", files: ["docs/openapi.json"], before: '^    "version": "' },
];

export function versionsIn(root: string): Versions {
  const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
    version: string;
  };
  return { quorate: version, etcd: etcdVersion };
}

/**
 * Returns the right text of each file that names another version.
 *
 * @throws Error if a place has no version, because a copy that was reworded would go stale unnoticed.
 */
export function staleFiles(root: string, versions: Versions): Map<string, string> {
  const stale = new Map<string, string>();
  for (const { of, files, before, after = "" } of places) {
    const pattern = new RegExp(String.raw`(?<=${before})\d+\.\d+\.\d+(?=${after})`, "gm");
    let isFound = false;
    for (const file of globSync([...files], { cwd: root, exclude: ["**/node_modules"] })) {
      const text = stale.get(file) ?? readFileSync(join(root, file), "utf8");
      isFound ||= text.search(pattern) >= 0;
      const right = text.replaceAll(pattern, versions[of]);
      if (right !== text) stale.set(file, right);
    }
    if (!isFound)
      throw new Error(`${pattern} is not in ${files.join(", ")}: update tools/release/versions.ts`);
  }
  return stale;
}

/** Returns the files that it changed. */
export function writeVersions(root: string, versions: Versions): string[] {
  const stale = staleFiles(root, versions);
  for (const [file, text] of stale) writeFileSync(join(root, file), text);
  return [...stale.keys()];
}

if (import.meta.main) {
  const root = join(import.meta.dirname, "../..");
  console.log(writeVersions(root, versionsIn(root)).join("\n") || "no version is stale");
}
