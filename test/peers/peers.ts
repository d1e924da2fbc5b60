// Finds the Go programs that the tests compare with. `node tools/setup.mjs --peers` builds them.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { skipBecause } from "../missing.ts";
import { projectRoot } from "../project-root.ts";

export const goIsMissing =
  "needs Go 1.26 or newer (https://go.dev/dl/), with which `npm test` builds etcd to compare with";

/** The folder of the peers: `QUORATE_PEERS` when set, else `.cache/peers` of the project. */
export function peersFolder(): string {
  return process.env["QUORATE_PEERS"] ?? join(projectRoot, ".cache/peers");
}

export const hasPeer = (name: string): boolean => existsSync(join(peersFolder(), name));

/** The absolute path of a Go program. Where it is not built, the test is skipped. */
export const peer = (name: string): string =>
  hasPeer(name) ? join(peersFolder(), name) : skipBecause(goIsMissing);

/** For tests that only use the tool, and compare nothing with it: Go's where it is built, else ours. */
export const tool = (name: "etcdctl" | "etcdutl"): string =>
  hasPeer(name) ? peer(name) : join(projectRoot, "bin", name);
