// --bootstrap-defrag-threshold-megabytes: a database with much free space is defragmented at start.
import { humanSize, type Job } from "../../../base/index.ts";
import { committingUntil } from "../../../io/backend/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";
import { logDefragmenting, sizeFields } from "../../member/index.ts";
import type { OpenedBackend } from "./open-backend.ts";

const bytesPerMegabyte = 1024 * 1024;

/**
 * Defragments if enough of the file is free (etcdserver/bootstrap.go maybeDefragBackend). It ends before
 * the member runs, because a write to a file that is still over the quota would raise NOSPACE.
 */
export function* defragmentingAtStart(
  backend: Pick<OpenedBackend, "host" | "knowsInUseBytes">,
  thresholdMegabytes: number,
  { clock, log }: { readonly clock: Clock; readonly log: Log },
): Job {
  if (thresholdMegabytes === 0) return;
  const { host } = backend;
  const workUntil = (isDone: () => boolean): Job =>
    committingUntil(isDone, host.durable, { clock, idleMs: 1 });
  yield* workUntil(() => backend.knowsInUseBytes);
  const threshold = thresholdMegabytes * bytesPerMegabyte;
  if (host.sizeBytes() - host.inUseBytes() < threshold) {
    log.info("Skipping defragmentation", {
      ...sizeFields(host),
      "bootstrap-defrag-threshold-bytes": threshold,
      "bootstrap-defrag-threshold": humanSize(threshold),
    });
    return;
  }
  const logFinished = logDefragmenting(host, log, clock);
  let isOver = false;
  host.durable.defragment((error, shortfall) => {
    isOver = true;
    if (error === undefined) logFinished(shortfall);
    else log.error("failed to defragment", { error });
  });
  yield* workUntil(() => isOver);
}
