// The steps that several written sequences share.
import { inspectStore } from "../../src/backup/index.ts";
import { restoreContext } from "./restore-checks.ts";
import { type Restored, restoreState } from "./restored-state.ts";
import type { Script } from "./script.ts";
import type { Cluster, WriterOptions } from "./site.ts";

export type Sequence = (script: Script) => Promise<void>;

/** A new cluster whose writer has stored its first snapshot. */
export async function backedUp(script: Script, options?: WriterOptions): Promise<Cluster> {
  const cluster = await script.found();
  script.startWriter(cluster, options);
  await script.rest(cluster);
  return cluster;
}

interface NewId {
  readonly isWanted?: (state: Restored["state"]) => boolean;
  readonly token?: string;
  readonly host?: string;
}

/** Restores the member under a new cluster ID. Revision 1 stands for a bootstrap under the autopilot. */
export async function restoreUnderNewId(
  script: Script,
  revision: number,
  { isWanted = () => true, token = `token${script.clusters.length}`, host = "m0" }: NewId = {},
): Promise<Restored> {
  const peerUrl = `http://${host}:2380`;
  const members = [{ name: "m0", peerUrls: [peerUrl], dataDirectory: "/data" }];
  const initialCluster = `m0=${peerUrl}`;
  const cluster = { initialCluster, token, members, revisionBump: revision === 1 ? 0 : 1000 };
  return (await restoreState(script, { revision }, { cluster, isWanted }))!;
}

export const reportsOf = (script: Script) =>
  inspectStore(restoreContext(script, script.store).archive);
export const timelineCount = async (script: Script): Promise<number> =>
  (await reportsOf(script)).length;

export async function restartWriter(script: Script, cluster: Cluster): Promise<void> {
  script.killWriters(cluster);
  await script.run(2000);
  script.startWriter(cluster);
  await script.rest(cluster);
}
