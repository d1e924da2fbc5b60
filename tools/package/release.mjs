// npm run release [-- DIRECTORY [SYSTEM…]]: builds the npm package, an archive with Node for each system, a
// container image for Linux, a bill of materials for each, and their checksums. It runs on Debian. The default
// directory is release/, and the default systems are all of tools/runtime.mjs. A bare "x64" or "arm64" means Linux.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { nodePackages, root } from "../runtime.mjs";
import { writeArchiveFiles } from "./archive.mjs";
import { resetModes, run, tar } from "./commands.mjs";
import { canBuildImage, writeImage } from "./image.mjs";
import { sbomText } from "./sbom.mjs";

const target = resolve(process.argv[2] ?? join(root, "release"));
const named = process.argv.slice(3).map((name) => (name.includes("-") ? name : `linux-${name}`));
const known = Object.keys(nodePackages);
const unknown = named.find((system) => !known.includes(system));
if (unknown !== undefined) {
  console.error(`release: unknown system ${unknown}; the systems are ${known.join(", ")}`);
  process.exit(2);
}
const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const isOurs = (file) => file.startsWith(`${manifest.name}-`);

// The image's folders must be open to its unprivileged user.
process.umask(0o022);

// Remove earlier release files, but keep anything else in the folder.
if (existsSync(target)) {
  for (const file of readdirSync(target).filter(isOurs))
    rmSync(join(target, file), { recursive: true });
}
rmSync(join(target, "SHA256SUMS"), { force: true });
mkdirSync(target, { recursive: true });
console.error("release: building the npm package");
const npmPackage = run(process.execPath, ["tools/package/pack.mjs", target], root).trim();
const libraries = JSON.parse(
  run("tar", ["-xzOf", npmPackage, "package/dist/sbom.cdx.json"]),
).components;
writeSbom(npmPackage, []);
for (const system of named.length > 0 ? named : known) writeSystem(system);
writeSums();

function writeSystem(system) {
  console.error(`release: building for ${system}`);
  const name = `${manifest.name}-${manifest.version}-${system.replace("win32", "windows")}`;
  const files = join(target, name);
  const components = writeArchiveFiles(files, system, manifest, npmPackage);
  resetModes(files);
  tar(`${files}.tar.gz`, target, [name]);
  writeSbom(`${files}.tar.gz`, components);
  const [platform, arch] = system.split("-");
  if (platform === "linux") {
    const archive = `${files}.oci.tar`;
    if (canBuildImage(arch))
      writeSbom(archive, [...components, ...writeImage({ files, arch, manifest, archive })]);
    else console.error(`release: no image for ${system}: dpkg does not have that architecture`);
  }
  rmSync(files, { recursive: true });
}

function writeSbom(file, components) {
  writeFileSync(`${file}.cdx.json`, sbomText(manifest, [...libraries, ...components]));
}

function writeSums() {
  const lines = readdirSync(target)
    .filter(isOurs)
    .toSorted()
    .map((file) => {
      const sum = createHash("sha256")
        .update(readFileSync(join(target, file)))
        .digest("hex");
      return `${sum}  ${file}\n`;
    });
  writeFileSync(join(target, "SHA256SUMS"), lines.join(""));
  console.log(`${lines.join("")}in ${target}`);
}
