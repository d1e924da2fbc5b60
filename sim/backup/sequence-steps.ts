// The steps that several written sequences share.
import { inspectStore } from "../../src/backup/index.ts";
import { restoreContext } from "./restore-checks.ts";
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
