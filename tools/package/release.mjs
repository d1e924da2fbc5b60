// npm run release [-- DIRECTORY [ARCH]]: builds the npm package, a Linux archive that includes Node, a
// container image of the same files, and their checksums. The default directory is release/.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { root } from "../runtime.mjs";
import { writeImage } from "./image.mjs";

const target = resolve(process.argv[2] ?? join(root, "release"));
const arch = process.argv[3] ?? process.arch;
const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const name = `${manifest.name}-${manifest.version}-linux-${arch}`;
/** All files get the commit's timestamp, so that the archive is reproducible. */
const changedAt = `@${output("git", ["log", "-1", "--format=%ct"], root).trim() || 0}`;

// Remove earlier release files, but keep anything else in the folder.
if (existsSync(target)) {
  for (const file of readdirSync(target).filter(isOurs))
    rmSync(join(target, file), { recursive: true });
}
mkdirSync(target, { recursive: true });
run(process.execPath, ["tools/package/pack.mjs", target], root);
const files = unpackedRelease();
tar(join(target, `${name}.tar.gz`), target, [name]);
writeImage({ files, arch, manifest, tar, run, archive: join(target, `${name}.oci.tar`) });
rmSync(files, { recursive: true });
writeSums();

/** The programs are at the top level, as in etcd's own release. */
function unpackedRelease() {
  const staged = join(target, name);
  for (const path of [
    "bin",
    "dist",
    "LICENSE",
    "NOTICE",
    "CHANGELOG.md",
    "deploy/etcd.service",
    "deploy/backup-alerts.yml",
  ]) {
    copy(path, staged);
  }
  rmSync(join(staged, "dist/types"), { recursive: true });
  cpSync(join(root, "deploy/README.md"), join(staged, "README.md"));
  const { version, type, license } = manifest;
  writeFileSync(
    join(staged, "package.json"),
    `${JSON.stringify({ name: manifest.name, version, type, license })}\n`,
  );
  for (const file of ["bin/node", "LICENSE"]) copy(join(nodeFolder(), file), staged);
  copyLibrary(staged);
  for (const program of Object.keys(manifest.bin)) {
    symlinkSync(`bin/${program}`, join(staged, program));
  }
  return staged;
}

/** Returns the pinned Node's folder for the target architecture. Fetches it for a cross build. */
function nodeFolder() {
  const folder = `runtime/node_modules/node-linux-${arch}`;
  if (!existsSync(join(root, folder))) {
    const flags = ["--os=linux", `--cpu=${arch}`, "--no-save", "--ignore-scripts", "--no-audit"];
    run("npm", ["install", ...flags], join(root, "runtime"));
  }
  return folder;
}

/** Node needs a library of GCC's that a bare Debian does not have. */
function copyLibrary(staged) {
  const triplet = arch === "x64" ? "x86_64-linux-gnu" : "aarch64-linux-gnu";
  const library = `/usr/lib/${triplet}/libatomic.so.1`;
  if (!existsSync(library)) throw new Error(`${library} is missing: apt install libatomic1`);
  mkdirSync(join(staged, "lib"));
  copyFileSync(library, join(staged, "lib/libatomic.so.1"));
  copyFileSync("/usr/share/doc/libatomic1/copyright", join(staged, "lib/libatomic.copyright"));
}

function copy(path, staged) {
  cpSync(join(root, path), join(staged, path), { recursive: true });
}

function tar(archive, directory, names, owner = 0) {
  const owned = [`--owner=${owner}`, `--group=${owner}`, "--numeric-owner"];
  const same = [...owned, "--sort=name", `--mtime=${changedAt}`];
  run("tar", [...same, "--use-compress-program=gzip -n -4", "-cf", archive, ...names], directory);
}

function isOurs(file) {
  return file.startsWith(`${manifest.name}-`);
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

function run(command, args, cwd) {
  const done = spawnSync(command, args, { cwd, stdio: ["ignore", 2, 2] });
  if (done.status !== 0) {
    throw new Error(`${command} failed: ${done.error?.message ?? `exit ${done.status}`}`);
  }
}

function output(command, args, cwd) {
  return spawnSync(command, args, { cwd, encoding: "utf8" }).stdout ?? "";
}
