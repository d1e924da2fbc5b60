// --bootstrap-defrag-threshold-megabytes: a database with much free space is defragmented at start.
import { humanSize } from "../../../base/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";
import { type BackendHost, logDefragmenting, sizeFields } from "../../member/index.ts";

const bytesPerMegabyte = 1024 * 1024;

/**
 * Begins a defragmentation if enough of the file is free (etcdserver/bootstrap.go maybeDefragBackend).
 * etcd finishes before it serves; here pages move while the member serves.
 */
export function defragmentAtStart(
  host: BackendHost,
  thresholdMegabytes: number,
  { clock, log }: { readonly clock: Clock; readonly log: Log },
): void {
  if (thresholdMegabytes === 0) return;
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
  host.durable.defragment((error) => {
    if (error === undefined) logFinished();
    else log.error("failed to defragment", { error });
  });
}
