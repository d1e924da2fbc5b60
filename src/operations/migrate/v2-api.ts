// Looks for clients of the v2 API at a running member of etcd 3.5, and whether one could come.
import { errorText } from "../../base/index.ts";
import type { ClusterAccess } from "../connection/index.ts";
import type { MemberMetrics } from "../doctor/index.ts";
import { fetchPage, pageOptions, urlOf } from "../metrics/index.ts";
import type { Concern } from "./concern.ts";

export interface V2Options {
  readonly access: ClusterAccess;
  /** Quorate will skip v2 writes. Otherwise each of its members exits at the first one. */
  readonly discardsV2Data: boolean;
}

export async function v2Concerns(
  { name, metrics }: MemberMetrics,
  endpoint: string,
  { access, discardsV2Data }: V2Options,
): Promise<Concern[]> {
  const count = (method: string): number =>
    metrics.value("etcd_http_received_total", `method="${method}"`) ?? 0;
  const writes = count("PUT") + count("POST") + count("DELETE");
  const reads = count("GET") + count("QGET");
  const used: Concern = {
    kind: writes > 0 ? "not-rolling" : "note",
    what: `${name} has served ${writes} writes and ${reads} reads of the v2 API since its start`,
    advice:
      "Quorate has no v2 API: move those clients to v3, and restart the member without --enable-v2",
  };
  const concerns = writes + reads > 0 ? [used] : [];
  if (writes > 0 || discardsV2Data) return concerns;
  return [...concerns, ...(await servingConcerns(name, endpoint, access))];
}

async function servingConcerns(
  name: string,
  endpoint: string,
  access: ClusterAccess,
): Promise<Concern[]> {
  try {
    // Unlike a read of /v2/keys, this page does not count as a client's.
    const page = await fetchPage(urlOf(endpoint, access), "/v2/stats/self", pageOptions(access));
    if (page.status === 404) return [];
  } catch (error) {
    const what = `whether ${name} serves the v2 API is unknown: ${errorText(error)}`;
    return [{ kind: "unknown", what, advice: "check again" }];
  }
  const what = `${name} serves the v2 API, and one v2 write would stop every member that runs Quorate`;
  const advice =
    "if no client needs that API, add quorate-discard-v2-data to the settings, and check again; " +
    "such writes are then skipped. Or first restart the members without it";
  return [{ kind: "not-rolling", what, advice }];
}
