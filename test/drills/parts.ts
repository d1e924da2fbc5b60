// The gate runs the drills in two parts, so that a change of the configuration centre repeats only
// the few that use its commands or its console.
import assert from "node:assert/strict";
import { program } from "../../src/programs/quorate/program.ts";

export type Part = "all" | "store" | "centre";

const part = (process.env["DRILLS_PART"] ?? "all") as Part;

const centreDrills = /^(a bad write|a colleague|a lost quorum, forced from|the console)/;
/** The blocks of the manual that only those drills run. */
const centreBlocks =
  /^(Wrong writes|Give your team|When a colleague|Save the keys|The cluster has lost data 1|Restore the whole cluster 1)/;

const isInPart = (isOfCentre: boolean): boolean =>
  part === "all" || isOfCentre === (part === "centre");

export const hasDrill = (name: string): boolean => isInPart(centreDrills.test(name));
export const hasBlock = (name: string): boolean => isInPart(centreBlocks.test(name));

const names = program
  .commands!.filter(({ group }) => group === "keys")
  .map(({ use }) => use.split(" ")[0]);
const usesCentre = new RegExp(`quorate (${names.join("|")})(\\s|$)|[ -]console\\b`);

/** The gate keeps the result of the part "store" when the centre changes, which is right only if this holds. */
export function assertInPart(commands: string): void {
  if (part === "store")
    assert.doesNotMatch(commands, usesCentre, `list this drill in parts.ts:\n${commands}`);
}
