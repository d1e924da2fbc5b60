// quorate export.
import { errorText } from "../../../base/index.ts";
import { isPermissionDenied } from "../../../client/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { compactedListing, revisionOf } from "../../command-support/index.ts";
import { keyCount } from "../../values/index.ts";
import { type Centre, exportFormats, exportKeys } from "../../operations/index.ts";
import { choiceOf } from "../arguments.ts";
import { withCentre } from "../centre.ts";

async function printExport(call: Call, centre: Centre): Promise<void> {
  const { flags } = call;
  const { isPartial, leasedKeys, parts } = await exportKeys(centre, {
    target: { prefix: call.arguments[0] ?? "" },
    format: choiceOf(call, "format", exportFormats) ?? "ndjson",
    at: await revisionOf(call, centre.etcd, "at"),
    narrows: flags.bool("readable"),
    skipsLeased: flags.isChanged("skip-leased") ? flags.bool("skip-leased") : undefined,
    onCompacted: () => call.err(compactedListing),
  });
  if (isPartial) call.err("your roles may hide keys here, so this export may be incomplete\n");
  let leased = 0;
  for await (const { text, leasedCount } of parts()) {
    call.out(text);
    leased += leasedCount;
  }
  if (leased === 0) return;
  if (leasedKeys === "skipped")
    call.err(`skipped ${keyCount(leased)} with a lease, such as locks\n`);
  if (leasedKeys === "marked")
    call.err(
      `${keyCount(leased)} with a lease, such as locks, will be skipped by an import (add --skip-leased to leave them out)\n`,
    );
}

export const exportCommand = (call: Call): Promise<number | void> =>
  withCentre(call, (centre) =>
    printExport(call, centre).catch((error: unknown) => {
      if (!isPermissionDenied(error) || call.flags.bool("readable")) throw error;
      const hint =
        "your roles may hide keys here. Add --readable to export the keys that you may read";
      throw new ExitError(1, errorText(error), hint);
    }),
  );
