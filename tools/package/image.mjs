// Builds an OCI image archive (image-spec v1) from the release's files and the Debian packages that
// Node and a shell need. It needs no container engine, because an image is only tar files and JSON.
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { nodeFile, nodePackages, root } from "../runtime.mjs";
import { debianArchitectures, tar, unpackDebianPackages } from "./commands.mjs";
import { buildSystem } from "./sbom.mjs";

/** BusyBox is the shell that bin/launch.sh needs, and the tar that `kubectl cp` needs. */
const packages = ["libc6", "libgcc-s1", "libstdc++6", "libatomic1", "busybox-static"];
const commands = ["sh", "cat", "find", "head", "ls", "readlink", "tar"];
/** The image runs as root, like etcd's. This user is for those who choose to run without privileges. */
const user = { id: 999, name: "etcd" };
const home = "/opt/quorate";
const dataFolder = "var/lib/etcd";

/** Another processor's packages need `dpkg --add-architecture` first. */
export function canBuildImage(arch) {
  const known = ["--print-architecture", "--print-foreign-architectures"].flatMap(
    (flag) => spawnSync("dpkg", [flag], { encoding: "utf8" }).stdout?.split("\n") ?? [],
  );
  return known.includes(debianArchitectures[arch]);
}

/** Writes the image of the release archive's `files` to `archive`. Returns the components that it adds. */
export function writeImage({ files, arch, manifest, archive }) {
  const work = mkdtempSync(join(tmpdir(), "quorate-image-"));
  try {
    const tree = join(work, "root");
    const names = packages.map((name) => `${name}:${debianArchitectures[arch]}`);
    const components = unpackDebianPackages(names, tree);
    fillTree(tree, files, Object.keys(manifest.bin));
    // Bytecode fits only the Node that made it, and this machine cannot run another processor's.
    if (arch === process.arch) storeBytecode(join(tree, home), `linux-${arch}`);
    const layers = [join(work, "files.tar.gz"), join(work, "data.tar.gz")];
    tar(layers[0], tree, ["."]);
    // Root without capabilities and the unprivileged user can both write to a new volume. Every other user
    // must be able to reach a volume that is mounted below it.
    mkdirSync(join(work, dataFolder), { recursive: true });
    chmodSync(join(work, dataFolder), 0o775);
    tar(layers[1], work, [dataFolder], user.id);
    const layout = join(work, "layout");
    writeLayout(layout, layers, { arch, manifest });
    tar(archive, layout, ["."]);
    return components;
  } finally {
    rmSync(work, { recursive: true });
  }
}

function fillTree(tree, files, programs) {
  // Debian links these folders into /usr.
  for (const name of ["bin", "lib", "lib64"]) joinToUsr(tree, name);
  for (const name of commands) symlinkSync("busybox", join(tree, "usr/bin", name));
  cpSync(files, join(tree, home), { recursive: true, verbatimSymlinks: true });
  mkdirSync(join(tree, "usr/local/bin"), { recursive: true });
  for (const name of programs) {
    symlinkSync(`${home}/bin/${name}`, join(tree, "usr/local/bin", name));
  }
  mkdirSync(join(tree, "etc"), { recursive: true });
  mkdirSync(join(tree, "tmp"));
  chmodSync(join(tree, "tmp"), 0o1777);
  writeFileSync(
    join(tree, "etc/passwd"),
    `root:x:0:0:root:/root:/bin/sh\n${user.name}:x:${user.id}:${user.id}::/nonexistent:/bin/sh\n`,
  );
  const { name, version } = buildSystem();
  writeFileSync(join(tree, "etc/os-release"), `ID=${name}\nVERSION_ID="${version}"\n`);
  if (name === "debian") writeFileSync(join(tree, "etc/debian_version"), `${version}\n`);
  writeFileSync(join(tree, "etc/group"), `root:x:0:\n${user.name}:x:${user.id}:\n`);
}

/**
 * V8 orders some tables by seeded hashes, and its bytecode also depends on when it collects garbage. So
 * the seed is fixed, and no collection is needed. Most other flags would make a server reject the result.
 */
export const bytecodeFlags = [
  "--random-seed=1",
  "--min-semi-space-size=256",
  "--max-semi-space-size=256",
];

/** A container's first start finds no cache, and with a read-only root none does. */
function storeBytecode(folder, system) {
  const node = join(folder, "runtime/node_modules", nodePackages[system], nodeFile(system));
  const args = [...bytecodeFlags, join(root, "tools/package/bytecode.ts")];
  execFileSync(node, args, { cwd: folder, env: { LD_LIBRARY_PATH: join(folder, "lib") } });
}

function joinToUsr(tree, name) {
  const own = join(tree, name);
  mkdirSync(join(tree, "usr", name), { recursive: true });
  try {
    cpSync(own, join(tree, "usr", name), { recursive: true, verbatimSymlinks: true });
    rmSync(own, { recursive: true });
  } catch (error) {
    if (error.code !== "ENOENT") throw error;
  }
  symlinkSync(`usr/${name}`, own);
}

function writeLayout(layout, layers, { arch, manifest }) {
  const blobs = join(layout, "blobs/sha256");
  mkdirSync(blobs, { recursive: true });
  const put = (bytes, mediaType) => {
    const digest = sha256(bytes);
    writeFileSync(join(blobs, digest), bytes);
    return { mediaType, digest: `sha256:${digest}`, size: bytes.length };
  };
  const putJson = (value, kind) =>
    put(Buffer.from(JSON.stringify(value)), `application/vnd.oci.image.${kind}+json`);
  const contents = layers.map((layer) => readFileSync(layer));
  const labels = {
    "org.opencontainers.image.title": manifest.name,
    "org.opencontainers.image.version": manifest.version,
    "org.opencontainers.image.licenses": manifest.license,
  };
  const config = putJson(
    {
      architecture: debianArchitectures[arch],
      os: "linux",
      config: {
        User: "0",
        Env: ["PATH=/usr/local/bin:/usr/bin:/bin", `QUORATE_FALLBACK_DATA_DIR=/${dataFolder}`],
        ExposedPorts: { "2379/tcp": {}, "2380/tcp": {} },
        Volumes: { [`/${dataFolder}`]: {} },
        WorkingDir: `/${dataFolder}`,
        Cmd: ["/usr/local/bin/etcd"],
        Labels: labels,
      },
      rootfs: {
        type: "layers",
        diff_ids: contents.map((bytes) => `sha256:${sha256(gunzipSync(bytes))}`),
      },
    },
    "config.v1",
  );
  const image = putJson(
    {
      schemaVersion: 2,
      mediaType: "application/vnd.oci.image.manifest.v1+json",
      config,
      layers: contents.map((bytes) => put(bytes, "application/vnd.oci.image.layer.v1.tar+gzip")),
    },
    "manifest.v1",
  );
  const named = {
    ...image,
    annotations: { "org.opencontainers.image.ref.name": manifest.version },
  };
  writeFileSync(
    join(layout, "index.json"),
    JSON.stringify({ schemaVersion: 2, manifests: [named] }),
  );
  writeFileSync(join(layout, "oci-layout"), '{"imageLayoutVersion":"1.0.0"}');
}

const sha256 = (bytes) => createHash("sha256").update(bytes).digest("hex");
