import type { WatchEvent } from "../../client/index.ts";
import type { KeyRange } from "../../operations/history/index.ts";
import type { Context } from "./context.ts";

/** The events from revision `first` to `last`. */
export async function* eventsBetween(
  { etcd, signal }: Context,
  range: KeyRange,
  first: number,
  last: number,
): AsyncGenerator<WatchEvent> {
  for await (const event of etcd.history(range, { revision: first, signal })) {
    if (event.modRevision > last) return;
    yield event;
  }
}
