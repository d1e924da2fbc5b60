// The versions that the server reports.
import { readFileSync } from "node:fs";
import { etcdVersion } from "../../release/index.ts";

export { etcdVersion } from "../../release/index.ts";

/** Quorate's own release. */
export function quorateVersion(): string {
  const text = readFileSync(new URL("../../../package.json", import.meta.url), "utf8");
  return (JSON.parse(text) as { version: string }).version;
}

/** The build puts its commit here (tools/package/embeddable.mjs). */
export const gitSha: string = "unknown";

/** etcd's names for the machine. */
export const goArch = process.arch === "x64" ? "amd64" : process.arch;
export const goOs = process.platform === "win32" ? "windows" : process.platform;
export const goVersion = `none (Quorate ${quorateVersion()} on Node ${process.version})`;

/** The four lines of `etcd --version`. */
export const versionText = (): string =>
  [
    `etcd Version: ${etcdVersion}`,
    `Git SHA: ${gitSha}`,
    `Go Version: ${goVersion}`,
    `Go OS/Arch: ${goOs}/${goArch}`,
    "",
  ].join("\n");
