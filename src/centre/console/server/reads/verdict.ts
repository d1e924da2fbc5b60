// What the page gets of a verdict.
import type { MachineRow, Verdict } from "../../../operations/index.ts";

export const rowsMax = 200;

/** The rows that need attention come first, so that the limit cuts off the others. */
export const listOf = (rows: readonly MachineRow[]) => ({
  count: rows.length,
  rows: rows.slice(0, rowsMax),
});

export const shownVerdictOf = ({ rows, ended, ...verdict }: Verdict) => ({
  ...verdict,
  exceptions: listOf([...rows.filter(({ outcome }) => outcome !== "delivered"), ...ended]),
  delivered: listOf(rows.filter(({ outcome }) => outcome === "delivered")),
});

export type MachineList = ReturnType<typeof listOf>;
export type ShownVerdict = ReturnType<typeof shownVerdictOf>;
