// Reads the manifest of a timeline that the writer does not need for its own backup.
import { type Manifest, readManifestOfRun } from "../archive/manifest.ts";
import type { Run } from "../archive/names.ts";
import { DeniedError } from "../store/object-store.ts";
import type { Context } from "./context.ts";

/**
 * An old timeline may belong to another user or KMS key, and waiting for it would stop the backup for good.
 * It raises no alarm either, because only its manifest could show that it is this cluster's.
 */
export async function readOtherManifest(
  { archive, log }: Context,
  run: Run,
): Promise<Manifest | undefined> {
  try {
    return await readManifestOfRun(archive.withoutRetries, run);
  } catch (error) {
    if (!(error instanceof DeniedError)) return await readManifestOfRun(archive, run);
    log.warn("backup cannot check a timeline for lost writes", { timeline: run.timeline, error });
    return undefined;
  }
}
