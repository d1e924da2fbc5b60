import { humanSize } from "../../../base/index.ts";
import { nodeClock, nodeDisk, nodeRandom } from "../../../io/host/node/index.ts";
import { restoreSnapshot } from "../../../offline/restore/index.ts";
import { type Call, ExitError, onlyArgument } from "../../../io/command-line/index.ts";
import { ProgressLine } from "../../../terminal/printing/index.ts";
import { consoleLog } from "./console-log.ts";
import { exitBadArguments, exitOnFailure } from "./output.ts";

export async function restore(call: Call): Promise<void> {
  const { flags, err } = call;
  const snapshotPath = onlyArgument(call, "snapshot restore requires exactly one argument");
  const revisionBump = flags.integer("bump-revision");
  if (revisionBump > 0 !== flags.bool("mark-compacted")) {
    throw new ExitError(exitBadArguments, "--mark-compacted required if --revision-bump > 0");
  }
  const name = flags.string("name");
  using progress = new ProgressLine();
  const restored = restoreSnapshot({
    disk: nodeDisk,
    clock: nodeClock,
    random: nodeRandom,
    log: consoleLog((text) => {
      progress[Symbol.dispose]();
      err(text);
    }),
    snapshotPath,
    name,
    dataDirectory: flags.string("data-dir") || `${name}.etcd`,
    walDirectory: flags.string("wal-dir") || undefined,
    initialCluster: flags.string("initial-cluster"),
    initialClusterToken: flags.string("initial-cluster-token"),
    peerUrls: flags.string("initial-advertise-peer-urls").split(","),
    skipHashCheck: flags.bool("skip-hash-check"),
    initialMemoryMapBytes: flags.integer("initial-memory-map-size"),
    revisionBump,
    progress: (done, total) =>
      progress.show(`restoring: ${humanSize(done)} of ${humanSize(total)}`),
  });
  await exitOnFailure(() => restored);
}
