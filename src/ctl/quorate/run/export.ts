import { keyCount } from "../../../operations/history/index.ts";
import { exporter, exportFormats } from "../../../operations/transfer/index.ts";
import type { Call } from "../../command-line/index.ts";
import { choiceOf } from "../arguments.ts";
import { withEtcd } from "../cluster.ts";
import { pagesAt } from "../moments.ts";

export const exportKeys = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const format = exporter(choiceOf(call, "format", exportFormats) ?? "ndjson");
    const skipsLeased = call.flags.bool("skip-leased");
    let [header, leased] = [format.header, 0];
    for await (const pairs of pagesAt(call, etcd)) {
      const permanent = pairs.filter(({ lease }) => lease === 0n);
      leased += pairs.length - permanent.length;
      call.out(header + (skipsLeased ? permanent : pairs).map(format.textOf).join(""));
      header = "";
    }
    if (leased === 0) return;
    call.err(
      skipsLeased
        ? `${keyCount(leased)} left out for having a lease\n`
        : `${keyCount(leased)} with a lease, as locks have, would never expire after an ` +
            `import (--skip-leased leaves them out)\n`,
    );
  });
