// Every member looks at the store now and then, so that a wrong setting shows before that member leads.
import type { Archive } from "../../backup/index.ts";
import { type Cancel, type Clock, every, type Log } from "../../io/host/index.ts";
import { gauge, type MetricsRegistry } from "../metrics/index.ts";

const probeMs = 60_000;

export function probeStore(
  archive: Archive,
  registry: MetricsRegistry,
  { clock, log }: { clock: Clock; log: Log },
): Cancel {
  let isUp: boolean | undefined;
  let [isRunning, isStopped, mayBeEmpty] = [false, false, true];
  const fail = (error: unknown): void => {
    if (isUp !== false && !isStopped)
      log.warn("backup store cannot be used", { location: archive.location, error });
    isUp = false;
  };
  const probe = (): void => {
    if (isRunning) return fail("it does not answer");
    isRunning = true;
    void archive.store
      .call("folders")
      // A folder that is not mounted looks empty. So does a new store, until the leader has written to it.
      .then(
        (folders) => (folders.length > 0 || mayBeEmpty ? (isUp = true) : fail("it is empty")),
        fail,
      )
      .finally(() => ([isRunning, mayBeEmpty] = [false, false]));
  };
  const infoHelp = "1 for this member's store and the id of its key.";
  const info = gauge("quorate_backup_store_info", infoHelp, { labels: ["location", "key"] });
  registry.addSamples(info, () => [{ labels: [archive.location, archive.keyId], value: 1 }]);
  const up = gauge(
    "quorate_backup_store_up",
    "Whether this member found backups in its store in the last minute.",
  );
  registry.addSamples(up, () => (isUp === undefined ? [] : [{ labels: [], value: Number(isUp) }]));
  probe();
  const cancel = every(clock, probeMs, probe);
  return () => {
    isStopped = true;
    cancel();
  };
}
