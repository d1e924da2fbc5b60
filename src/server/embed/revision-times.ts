import { join } from "node:path";
import { RevisionTimes } from "../revision-times/index.ts";
import type { TransportDeps } from "./cluster.ts";

/** Opens the member's record of when its revisions were made. */
export const openRevisionTimes = ({ config, host, log, booted }: TransportDeps): RevisionTimes =>
  new RevisionTimes({
    path: join(config.dataDirectory, "member", "db.times"),
    clusterId: booted.clusterId,
    electionMs: config.electionMs,
    termAt: (index) => booted.storage.term(index),
    clock: host.clock,
    disk: host.disk,
    log,
  });
