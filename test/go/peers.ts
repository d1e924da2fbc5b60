// Finds the Go programs that the tests compare with. `node tools/setup.mjs --peers` builds them.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { projectRoot } from "../support/project-root.ts";

/** The folder of the peers: `QUORATE_PEERS` when set, else `.cache/peers` of the project. */
export function peersFolder(): string {
  return process.env["QUORATE_PEERS"] ?? join(projectRoot, ".cache/peers");
}

export const hasPeer = (name: string): boolean => existsSync(join(peersFolder(), name));

/** The absolute path of a Go program. */
export function peer(name: string): string {
  if (hasPeer(name)) return join(peersFolder(), name);
  throw new Error(
    `${name} is not in ${peersFolder()}; \`npm run test:fetch\` builds the Go programs`,
  );
}

export const ownTools = {
  etcdctl: join(projectRoot, "bin/etcdctl"),
  etcdutl: join(projectRoot, "bin/etcdutl"),
};

/** For tests that only use the tool, and compare nothing with it: Go's where it is built, else ours. */
export const tool = (name: keyof typeof ownTools): string =>
  hasPeer(name) ? peer(name) : ownTools[name];
