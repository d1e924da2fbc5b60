// The guided scenes, in the order of the tour.
import { leaderDies } from "./leader-dies.ts";
import { lease } from "./lease.ts";
import { mvcc } from "./mvcc.ts";
import { partition } from "./partition.ts";
import { put } from "./put.ts";
import { snapshot } from "./snapshot.ts";
import { watch } from "./watch.ts";

export { type Panel, perform, type Scene, type Step } from "./scene.ts";
export const scenes = [put, leaderDies, partition, snapshot, mvcc, watch, lease] as const;
