// Finds an intact snapshot, by reading those that the writer has neither stored nor read before.
import { DamagedObjectError, KeyError } from "../archive/envelope.ts";
import { partNames, type Snapshot, snapshotName } from "../archive/names.ts";
import type { Context } from "./context.ts";
import { yieldToClients } from "./download.ts";

export async function firstIntact(
  context: Context,
  snapshots: readonly Snapshot[],
): Promise<Snapshot | undefined> {
  const { checks } = context;
  for (const snapshot of snapshots) {
    if (checks.isDamaged(snapshot)) continue;
    if (!checks.isIntact(snapshot)) await readBack(context, snapshot);
    if (checks.isIntact(snapshot)) return snapshot;
  }
  return undefined;
}

async function readBack(context: Context, snapshot: Snapshot): Promise<void> {
  const { checks, log, signal } = context;
  // The next attempt may have a newer snapshot, which can be read.
  const archive = context.archive.retryingBriefly(signal);
  try {
    // Another writer may have removed it since the listing, which is not damage.
    if ((await archive.find(snapshotName(snapshot))) === undefined) return;
    for (const name of partNames(snapshot)) {
      signal?.throwIfAborted();
      await yieldToClients(context, (await archive.read(name)).length);
    }
    checks.addReadBack(snapshot);
  } catch (error) {
    if (error instanceof DamagedObjectError) checks.reportDamage(log, snapshot, error);
    else if (!(error instanceof KeyError)) throw error;
  }
}
