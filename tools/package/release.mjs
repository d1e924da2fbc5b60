// npm run release [-- DIRECTORY [SYSTEM…]]: builds the npm package, an archive with Node for each system, a
// container image for Linux, and their checksums. It runs on Debian. The default directory is release/, and
// the default systems are all of tools/runtime.mjs. A bare "x64" or "arm64" means Linux.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { nodePackages, root } from "../runtime.mjs";
import { writeArchiveFiles } from "./archive.mjs";
import { run, tar } from "./commands.mjs";
import { canBuildImage, writeImage } from "./image.mjs";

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

// Remove earlier release files, but keep anything else in the folder.
if (existsSync(target)) {
  for (const file of readdirSync(target).filter(isOurs))
    rmSync(join(target, file), { recursive: true });
}
mkdirSync(target, { recursive: true });
const npmPackage = run(process.execPath, ["tools/package/pack.mjs", target], root).trim();
for (const system of named.length > 0 ? named : known) writeSystem(system);
writeSums();

function writeSystem(system) {
  const name = `${manifest.name}-${manifest.version}-${system.replace("win32", "windows")}`;
  const files = join(target, name);
  writeArchiveFiles(files, system, manifest, npmPackage);
  tar(join(target, `${name}.tar.gz`), target, [name]);
  const [platform, arch] = system.split("-");
  if (platform === "linux") {
    if (canBuildImage(arch)) writeImage({ files, arch, manifest, archive: `${files}.oci.tar` });
    else console.error(`release: no image for ${system}: dpkg does not have that architecture`);
  }
  rmSync(files, { recursive: true });
}

function writeSums() {
  const lines = readdirSync(target)
    .filter(isOurs)
    .map((file) => {
      const sum = createHash("sha256")
        .update(readFileSync(join(target, file)))
        .digest("hex");
      return `${sum}  ${file}\n`;
    });
  writeFileSync(join(target, "SHA256SUMS"), lines.join(""));
  console.log(`${lines.join("")}in ${target}`);
}
