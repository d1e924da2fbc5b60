// Lays out the files of a release archive: the programs, and the pinned Node of one system.
import { createHash } from "node:crypto";
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { nodeFile, nodePackages, npmCommand, root } from "../runtime.mjs";
import { debianArchitectures, run, unpackDebianPackages } from "./commands.mjs";
import { debianComponent, debianFormat, nodeComponent } from "./sbom.mjs";

const commonPaths = [
  "LICENSE",
  "NOTICE",
  "CHANGELOG.md",
  "deploy/backup-alerts.yml",
  "deploy/cluster-alerts.yml",
  "deploy/production",
];
const ownSystem = `${process.platform}-${process.arch}`;
const nodeFolderOf = (system) => `runtime/node_modules/${nodePackages[system]}`;
const installedNodeOf = (system) => join(root, "tools/runtime/node_modules", nodePackages[system]);
const lock = JSON.parse(readFileSync(join(root, "tools/runtime/package-lock.json"), "utf8"));
const lockedNode = (system) => lock.packages[`node_modules/${nodePackages[system]}`];

/**
 * The programs are at the top level, as in etcd's own release. `system` is, for example, "linux-x64".
 * Returns the components that the archive has beyond those of the npm package.
 */
export function writeArchiveFiles(folder, system, manifest, npmPackage) {
  const [platform, arch] = system.split("-");
  const copy = (path) => cpSync(join(root, path), join(folder, path), { recursive: true });
  for (const path of commonPaths) copy(path);
  run(
    "tar",
    ["-xzf", npmPackage, "--strip-components=1", "--no-same-owner", "package/dist"],
    folder,
  );
  rmSync(join(folder, "dist/types"), { recursive: true, force: true });
  cpSync(join(root, "deploy/README.md"), join(folder, "README.md"));
  const { name, version, type, license } = manifest;
  writeFileSync(
    join(folder, "package.json"),
    `${JSON.stringify({ name, version, type, license })}\n`,
  );
  copyNode(folder, system);
  const node = nodeComponent(lockedNode(system).version);
  const programs = Object.keys(manifest.bin);
  if (platform === "win32") {
    const path = `${nodeFolderOf(system)}/${nodeFile(system)}`.replaceAll("/", "\\");
    for (const program of programs) {
      const script = `@"%~dp0${path}" "%~dp0dist\\${program}.js" %*\r\n`;
      writeFileSync(join(folder, `${program}.cmd`), script);
    }
    return [node];
  }
  copy("bin");
  for (const program of programs) symlinkSync(`bin/${program}`, join(folder, program));
  if (platform !== "linux") return [node];
  copy("deploy/etcd.service");
  return [node, copyLibatomic(folder, arch)];
}

function copyNode(folder, system) {
  const target = join(folder, nodeFolderOf(system));
  const file = nodeFile(system);
  mkdirSync(dirname(join(target, file)), { recursive: true });
  // All systems have the same version, and not every package carries the licence.
  copyFileSync(join(installedNodeOf(ownSystem), "LICENSE"), join(target, "LICENSE"));
  if (system === ownSystem) copyFileSync(join(installedNodeOf(system), file), join(target, file));
  else run("tar", ["-xzf", fetchNode(system), "--strip-components=1", `package/${file}`], target);
}

/** Downloads another system's Node into .cache, and checks it against tools/runtime/package-lock.json. */
function fetchNode(system) {
  const name = nodePackages[system];
  const { version, integrity } = lockedNode(system);
  const cache = join(root, ".cache/nodes");
  const archive = join(cache, `${name}-${version}.tgz`);
  mkdirSync(cache, { recursive: true });
  if (!existsSync(archive)) run(...npmCommand("pack", "--silent", `${name}@${version}`), cache);
  const digest = createHash("sha512").update(readFileSync(archive)).digest("base64");
  if (`sha512-${digest}` !== integrity) throw new Error(`${archive} differs from the lock file`);
  return archive;
}

/** Node needs a library of GCC's that a bare Debian does not have. Returns its component. */
function copyLibatomic(folder, arch) {
  const triplet = arch === "x64" ? "x86_64-linux-gnu" : "aarch64-linux-gnu";
  const lib = join(folder, "lib");
  mkdirSync(lib);
  copyFileSync("/usr/share/doc/libatomic1/copyright", join(lib, "libatomic.copyright"));
  const installed = `/usr/lib/${triplet}/libatomic.so.1`;
  if (existsSync(installed)) {
    copyFileSync(installed, join(lib, "libatomic.so.1"));
    const name = `libatomic1:${debianArchitectures[arch]}`;
    return debianComponent(run("dpkg-query", [debianFormat, "--show", name], folder));
  }
  const unpacked = join(lib, "unpacked");
  const [component] = unpackDebianPackages(
    [`libatomic1-${debianArchitectures[arch]}-cross`],
    unpacked,
  );
  copyFileSync(join(unpacked, "usr", triplet, "lib/libatomic.so.1"), join(lib, "libatomic.so.1"));
  rmSync(unpacked, { recursive: true });
  return component;
}
