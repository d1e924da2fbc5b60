// A machine's row in the lists about canaries.
import type { CanaryRenderer } from "../../../configuration/canaries/index.ts";
import { staleCodes } from "../../../settings/index.ts";
import { escapeText } from "../../../values/index.ts";
import { dismissalOf } from "./delivery.ts";

export const canaryRowOf = ({ state, report, record }: CanaryRenderer, keys: string[] = []) => ({
  state,
  name: report.name,
  host: escapeText(report.host),
  file: escapeText(report.file),
  /** It can explain why a renderer has exited, or why it still has the requested values. */
  failure:
    staleCodes.find((code) => code === report.stale) ??
    (report.reloadFailed ? ("reload-failed" as const) : undefined),
  dismissal: state === "gone" && record !== undefined ? dismissalOf(record) : undefined,
  /** The keys that are skipped, or those that override the request, as far as they could be found. */
  keys,
});

export type CanaryRow = ReturnType<typeof canaryRowOf>;
