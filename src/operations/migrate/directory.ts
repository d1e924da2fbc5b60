// Asks what Quorate's first start would make of a member's data directory.
import { errorText } from "../../base/index.ts";
import { nodeDisk } from "../../io/host/node/index.ts";
import { type DirectoryReport, inspectDataDirectory } from "../../offline/inspect/index.ts";
import type { Concern } from "./concern.ts";

export interface SeenDirectory {
  /** Undefined if it could not be read. */
  readonly report: DirectoryReport | undefined;
  readonly concerns: readonly Concern[];
}

export function seeDirectory(options: {
  readonly dataDirectory: string;
  readonly walDirectory: string | undefined;
  readonly discardsV2Data: boolean;
}): SeenDirectory {
  let report: DirectoryReport;
  try {
    report = inspectDataDirectory({ disk: nodeDisk, ...options });
  } catch (error) {
    const what = `the data directory ${options.dataDirectory} could not be read: ${errorText(error)}`;
    const advice =
      "run the check on the member's machine, as its user, with the right --data-dir and --wal-dir; " +
      "if the member was writing meanwhile, try again";
    return { report: undefined, concerns: [{ kind: "unknown", what, advice }] };
  }
  const concerns = report.refusals.map(({ cause, remedy, flag }): Concern => {
    if (flag === undefined || !options.discardsV2Data)
      return {
        kind: "blocker",
        what: `Quorate would refuse the data directory: ${cause}`,
        advice: remedy,
      };
    return {
      kind: "note",
      what: `${cause}, and they will be lost`,
      advice: "copy what you need first",
    };
  });
  if (report.isOurs && report.hasUnappliedV2Write && !options.discardsV2Data) {
    const what = "Quorate exits at each start, because the log holds a v2 write";
    const advice =
      "start the old etcd again, or give up the v2 data with --quorate-discard-v2-data";
    concerns.push({ kind: "blocker", what, advice });
  } else if (report.v2Writes.count > 0) {
    const what =
      "a client has written through the v2 API lately, and Quorate would not apply such writes";
    concerns.push({ kind: "not-rolling", what, advice: "move it to the v3 API" });
  }
  return { report, concerns };
}
