// Waits for a change of keys, for recipes that then read those keys again.
import type { WatchCreateRequest } from "../../core/proto/codecs/index.ts";
import { abortedError, closedError, sleep } from "../wire/index.ts";
import { Feed, type FeedOptions, needsReload } from "./feed.ts";
import type { ClientWatchHub } from "./hub.ts";

/** How long a member may be behind the caller's read before the caller reads again. */
const lagMsMax = 1000;
const retryMs = 20;

/**
 * Resolves with "changed" at the first event after `revision`. Resolves with "unknown" if events may have
 * been missed: after a broken stream the cluster may have been restored, so the watch is not resumed.
 */
export async function waitForChange(
  hub: ClientWatchHub,
  request: Partial<WatchCreateRequest>,
  {
    revision,
    signal,
    retries,
  }: { readonly revision: number } & Pick<FeedOptions, "signal" | "retries">,
): Promise<"changed" | "unknown"> {
  const from = { ...request, startRevision: revision + 1 };
  using feed = new Feed(hub, from, { onInterruption: "fail", signal, retries });
  let cancel = (): void => {};
  try {
    const reached = await feed.ready;
    retries?.succeeded();
    if (reached < revision) cancel = hub.host.after(lagMsMax, () => feed.onInterrupted());
    if ((await feed.take()) !== undefined) return "changed";
  } catch (error) {
    if (!needsReload(error)) throw error;
    await sleep(hub.host, retryMs, signal);
    return "unknown";
  } finally {
    cancel();
  }
  throw signal?.aborted === true ? abortedError(signal) : closedError();
}
