// Reads /metrics and /debug/vars of a member, for the checks that its status cannot answer.
import { errorText } from "../../base/index.ts";
import type { ClusterAccess } from "../connection/index.ts";
import { fetchMetrics, fetchPage, type MetricsPage, pageOptions, urlOf } from "../metrics/index.ts";

export interface MemberMetrics extends MetricsPage {
  readonly name: string;
  readonly isLeader: boolean;
  /** When the page was requested and when it had arrived, by this machine's clock. */
  readonly askedMs: number;
  readonly answeredMs: number;
}

/** The metrics, or the reason why there are none. */
export async function readMetrics(
  member: Pick<MemberMetrics, "name" | "isLeader">,
  endpoint: string,
  access: ClusterAccess,
): Promise<MemberMetrics | string> {
  const askedMs = Date.now();
  try {
    return {
      ...member,
      ...(await fetchMetrics(endpoint, access)),
      askedMs,
      answeredMs: Date.now(),
    };
  } catch (error) {
    return errorText(error);
  }
}

/** The member's command line, or the reason why there is none. */
export async function readCommandLine(
  endpoint: string,
  access: ClusterAccess,
): Promise<string[] | string> {
  try {
    const { status, text } = await fetchPage(
      urlOf(endpoint, access),
      "/debug/vars",
      pageOptions(access),
    );
    if (status !== 200) return `/debug/vars answers with status ${status}`;
    const { cmdline } = JSON.parse(text) as { cmdline?: unknown };
    return Array.isArray(cmdline) ? cmdline.map(String) : "/debug/vars has no command line";
  } catch (error) {
    return errorText(error);
  }
}
