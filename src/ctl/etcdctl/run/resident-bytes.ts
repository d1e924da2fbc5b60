// How much memory a server has, from its metrics.
import { errorText } from "../../../base/index.ts";
import { fetchPage, Metrics, pageOptions, urlOf } from "../../../operations/metrics/index.ts";
import type { Call } from "../../command-line/index.ts";
import { defaultTls } from "../cluster/default-tls.ts";
import type { Settings } from "../cluster/settings.ts";

const metric = "process_resident_memory_bytes";

/** Returns 0 and prints the reason if the metric cannot be read. */
export async function residentBytes(call: Call, { endpoints, tls }: Settings): Promise<number> {
  const [endpoint = ""] = endpoints;
  try {
    // As in etcdctl, an endpoint without a scheme is asked by plain HTTP.
    const url = urlOf(endpoint, { tls: undefined });
    const options = pageOptions({ tls, commandTimeoutMs: 30_000 });
    const needsRoots = tls === undefined && url.startsWith("https:");
    const { text } = await fetchPage(
      url,
      "/metrics",
      needsRoots ? { ...options, tls: defaultTls() } : options,
    );
    const value = new Metrics(text).value(metric);
    if (value !== undefined) return value;
    call.out(`could not find: ${metric}\n`);
  } catch (error) {
    call.out(`fetch error: ${errorText(error)}\n`);
  }
  return 0;
}
