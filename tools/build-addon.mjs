// node tools/build-addon.mjs [FOLDER]: compiles src/io/host/node/addon/addon.c for every system, with clang
// and lld. The results are committed, so that an install needs no compiler. Debian 12's clang 14 reproduces
// them byte for byte (test/long/systems/addon.test.ts).
import { execFileSync } from "node:child_process";
import { copyFileSync, chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { root } from "./runtime.mjs";

const sourceFolder = join(root, "src/io/host/node/addon");
const target = resolve(process.argv[2] ?? sourceFolder);
const processors = { x64: "x86_64", arm64: "aarch64" };

/** A Windows library must name the file that each imported function comes from. */
const windowsImports = {
  "kernel32.dll": ["CloseHandle", "CreateMutexA", "GetLastError", "LockFileEx"],
  "node.exe": [
    "napi_create_function",
    "napi_create_int32",
    "napi_get_buffer_info",
    "napi_get_cb_info",
    "napi_get_value_int32",
    "napi_set_named_property",
    "uv_get_osfhandle",
    "uv_translate_sys_error",
  ],
};

const work = mkdtempSync(join(tmpdir(), "quorate-addon-"));
const run = (command, ...args) => execFileSync(command, args, { cwd: work, stdio: "inherit" });

function compile(triple, ...flags) {
  const common = ["-c", "-O2", "-Wall", "-Werror", "-ffreestanding", "-fno-stack-protector"];
  run("clang", `--target=${triple}`, ...common, "-fno-ident", ...flags, "addon.c", "-o", "addon.o");
}

function buildForLinux(arch) {
  compile(`${processors[arch]}-linux-gnu`, "-fPIC");
  run("ld.lld", "-shared", "--strip-all", "-z", "now", "addon.o", "-o", "addon.node");
}

function buildForWindows(arch) {
  compile(`${processors[arch]}-windows-msvc`);
  const libraries = Object.entries(windowsImports).map(([file, names]) => {
    writeFileSync(join(work, "imports.def"), `LIBRARY ${file}\nEXPORTS\n${names.join("\n")}\n`);
    run("lld-link", "/def:imports.def", `/machine:${arch}`, `/out:${file}.lib`);
    return `${file}.lib`;
  });
  const flags = ["/dll", "/noentry", "/nodefaultlib", "/brepro", "/out:addon.node"];
  run("lld-link", ...flags, "addon.o", ...libraries);
}

try {
  copyFileSync(join(sourceFolder, "addon.c"), join(work, "addon.c"));
  for (const [platform, build] of Object.entries({
    linux: buildForLinux,
    win32: buildForWindows,
  })) {
    for (const arch of Object.keys(processors)) {
      build(arch);
      const file = join(target, `${platform}-${arch}.node`);
      copyFileSync(join(work, "addon.node"), file);
      chmodSync(file, 0o644);
    }
  }
} finally {
  rmSync(work, { recursive: true });
}
