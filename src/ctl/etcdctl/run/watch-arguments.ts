// Reads the range and command of `watch` from its arguments, or from ETCDCTL_WATCH_KEY and _RANGE_END.
import { quoteText } from "../../../base/index.ts";
import { openEnd, prefixEnd } from "../../../client/wire/index.ts";
import type { WatchCreateRequest } from "../../../core/proto/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { bytesOf } from "../input/argument-bytes.ts";

export interface WatchArguments {
  readonly request: Partial<WatchCreateRequest>;
  /** To run for each event. */
  readonly command: readonly string[] | undefined;
}

/** Returns the key and the optional range end, or an empty list if the variables are not set. */
export function environmentRange(environment: Call["environment"]): readonly string[] {
  const { ETCDCTL_WATCH_KEY: key = "", ETCDCTL_WATCH_RANGE_END: end = "" } = environment;
  if (key === "" && end !== "") {
    const found = `ETCDCTL_WATCH_RANGE_END=${quoteText(end)}`;
    throw new ExitError(128, `ETCDCTL_WATCH_KEY is empty but got ${found}`);
  }
  return [key, end].filter((text) => text !== "");
}

const wrongCount = "bad number of arguments";

export function parseWatchArguments(
  { arguments: given, countAtDash, flags }: Pick<Call, "arguments" | "countAtDash" | "flags">,
  environment: readonly string[],
): WatchArguments {
  const command = countAtDash === undefined ? undefined : given.slice(countAtDash);
  if (command?.length === 0) {
    throw new ExitError(128, `${wrongCount} (found separator --, but no commands)`);
  }
  const named = given.slice(0, countAtDash);
  if (named.length > 0 && environment.length > 0) {
    throw new ExitError(128, `${wrongCount} (found conflicting environment key)`);
  }
  const [key, end] = environment.length > 0 ? environment : named;
  if (key === undefined) throw new ExitError(128, wrongCount);
  const isPrefix = flags.bool("prefix");
  if (isPrefix && end !== undefined) {
    throw new ExitError(128, "`range_end` and `--prefix` are mutually exclusive");
  }
  const range = isPrefix
    ? { key: key === "" ? openEnd : bytesOf(key), rangeEnd: prefixEnd(bytesOf(key)) }
    : { key: bytesOf(key), ...(end !== undefined && { rangeEnd: bytesOf(end) }) };
  const request = {
    ...range,
    startRevision: Math.max(0, flags.integer("rev")),
    prevKv: flags.bool("prev-kv"),
    progressNotify: flags.bool("progress-notify"),
  };
  return { request, command };
}
