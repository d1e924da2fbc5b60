// Finds the renderers whose programs may have the values of a canary, whether or not it still runs. It does no I/O.
import { groupBy } from "../../base/index.ts";
import { type CanaryReport, hasTakenCanary, isProgram } from "../../settings/index.ts";
import { fileIdOf, type Reader, type Readers } from "../delivery/index.ts";
import { type CanaryRenderer, compareRenderers } from "./judge.ts";

export interface Holder extends CanaryRenderer {
  readonly canary: CanaryReport;
}

const takenBy = ({ report: { canary } }: Reader): CanaryReport | undefined =>
  canary !== undefined && hasTakenCanary(canary) ? canary : undefined;

/** A report says nothing about the file until its process has delivered or taken something. */
const describesFile = (reader: Reader): boolean =>
  reader.report.revision > 0 || takenBy(reader) !== undefined;

function stateOf({ report, hasEnded }: Reader): Holder["state"] {
  if (report.stopped) return "stopped";
  return hasEnded ? "gone" : "lingering";
}

/**
 * A file outlasts its renderer, so one that has exited still counts, and so does a successor that has not
 * delivered anything. A program's settings end with it, but one that is gone may only be cut off.
 */
export function holdersOf({ all, current }: Readers): Holder[] {
  const latest = new Map(
    [...groupBy(all.filter(describesFile), fileIdOf)].map(([file, readers]) => [
      file,
      readers.reduce((a, b) => (b.modRevision > a.modRevision ? b : a)),
    ]),
  );
  const holders = current.flatMap((reader): Holder[] => {
    const { report, record } = reader;
    if (isProgram(report) && report.stopped) return [];
    const witness =
      describesFile(reader) || isProgram(report) ? reader : latest.get(fileIdOf(reader));
    const canary = witness && takenBy(witness);
    if (canary === undefined) return [];
    return [{ state: stateOf(reader), report, hasCanary: true, record, canary }];
  });
  return holders.toSorted(compareRenderers);
}
