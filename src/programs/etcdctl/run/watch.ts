// watch: prints events as they come, or runs a command for each.
import { emptyBytes, quoteBytes, quoteText } from "../../../base/index.ts";
import { openEnd, prefixEnd } from "../../../client/wire/index.ts";
import { errorByMessage, errors } from "../../../core/errors/index.ts";
import {
  decodeEvent,
  decodeKeyValue,
  EventType,
  type WatchCreateRequest,
} from "../../../core/proto/index.ts";
import {
  type Call,
  type CommandSpec,
  ExitError,
  flagSetOf,
  parseArguments,
  UsageError,
} from "../../../io/command-line/index.ts";
import { type Client, connect } from "../cluster/client.ts";
import { CommandWatch, type WatchUpdate } from "../cluster/watch.ts";
import { watch as watchCommand } from "../commands/key-value.ts";
import { bytesOf, inputOf } from "../../../terminal/input/index.ts";
import { wordsOf } from "../input/quoted.ts";
import { watchView } from "../print/key-value.ts";
import { runChild } from "./child.ts";

export async function watch(call: Call): Promise<void> {
  const range = environmentRange(call.environment);
  if (call.flags.bool("interactive")) return await watchInteractively(call, range);
  const asked = parseWatchArguments(call, range);
  using client = await connect(call);
  await follow(client, new CommandWatch(client, asked.request), asked);
  throw new ExitError(5, "watch is canceled by the server");
}

async function follow(
  client: Client,
  watch: CommandWatch,
  { command }: WatchArguments,
): Promise<void> {
  const { call } = client;
  for await (const update of watch.updates()) {
    const { events, canceled, compactRevision, header } = update;
    if (canceled) call.err(`watch was canceled (${cancelText(update)})\n`);
    const revision = header?.revision ?? 0;
    if (events.length === 0 && !canceled && compactRevision === 0 && revision !== 0) {
      call.out(`progress notify: ${revision}\n`);
    }
    client.show(watchView, update);
    if (command === undefined) continue;
    for (const event of events) await runFor(call, command, event, revision);
  }
}

function cancelText({ header, created, compactRevision, cancelReason }: WatchUpdate): string {
  if (compactRevision !== 0) return errors.compacted().message;
  if (cancelReason === "") return errors.futureRev().message;
  // Go adds the gRPC code to the reason, unless the watch was refused at once or ended with its stream.
  if (created || header === undefined || errorByMessage(cancelReason) !== undefined)
    return cancelReason;
  return `rpc error: code = FailedPrecondition desc = ${cancelReason}`;
}

/** The command reads the event from its environment. */
async function runFor(
  call: Call,
  command: readonly string[],
  event: Uint8Array,
  revision: number,
): Promise<void> {
  const { type, kv } = decodeEvent(event);
  const pair = kv && decodeKeyValue(kv);
  const { failure } = await runChild(command, {
    ETCD_WATCH_REVISION: String(revision),
    ETCD_WATCH_EVENT_TYPE: quoteText(type === EventType.DELETE ? "DELETE" : "PUT"),
    ETCD_WATCH_KEY: quoteBytes(pair?.key ?? emptyBytes),
    ETCD_WATCH_VALUE: quoteBytes(pair?.value ?? emptyBytes),
  });
  if (failure === undefined) return;
  const words = command.map((word) => quoteText(word)).join(" ");
  call.err(`command [${words}] error (${failure})\n`);
  throw new ExitError(1, "");
}

export interface WatchArguments {
  readonly request: Partial<WatchCreateRequest>;
  /** To run for each event. */
  readonly command: readonly string[] | undefined;
}

/** Returns the key and the optional range end, or an empty list if the variables are not set. */
function environmentRange(environment: Call["environment"]): readonly string[] {
  const { ETCDCTL_WATCH_KEY: key = "", ETCDCTL_WATCH_RANGE_END: end = "" } = environment;
  if (key === "" && end !== "") {
    const found = `ETCDCTL_WATCH_RANGE_END=${quoteText(end)}`;
    throw new ExitError(128, `ETCDCTL_WATCH_KEY is empty but got ${found}`);
  }
  return [key, end].filter((text) => text !== "");
}

const wrongCount = "bad number of arguments";

function parseWatchArguments(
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

/** watch -i: starts a watch for each line of input, and prints the events of all. */
async function watchInteractively(call: Call, environment: readonly string[]): Promise<never> {
  using client = await connect(call);
  const watches: CommandWatch[] = [];
  // If a watch's command fails, the program must end even while it waits for input.
  let fail: (error: unknown) => void = () => {};
  const failure = new Promise<never>((_, reject) => (fail = reject));
  for (;;) {
    const line = await Promise.race([inputOf(call).line(), failure]);
    if (line === undefined || line.lacksLineEnd) {
      throw new ExitError(3, "error reading watch request line: EOF");
    }
    const text = line.text.replace(/\r$/, "");
    const [verb, ...words] = wordsOf(text);
    if (verb === "progress") {
      for (const watch of watches) watch.requestProgress();
    } else if (verb !== "watch") {
      call.err(
        verb === undefined
          ? `Invalid command: ${text} (watch and progress supported)\n`
          : `Invalid command ${text} (only support watch)\n`,
      );
    } else if (words.length === 0 && environment.length === 0) {
      call.err(`Invalid command ${text} (command type or key is not provided)\n`);
    } else {
      const asked = argumentsOf(watchCommand, words, environment);
      const watch = new CommandWatch(client, asked.request);
      follow(client, watch, asked).catch(fail);
      watches.push(watch);
    }
  }
}

function argumentsOf(
  command: CommandSpec,
  words: readonly string[],
  environment: readonly string[],
): WatchArguments {
  const flags = flagSetOf(command.flags ?? []);
  try {
    const { positional, countAtDash } = parseArguments(flags, words);
    return parseWatchArguments({ arguments: positional, countAtDash, flags }, environment);
  } catch (error) {
    throw error instanceof UsageError ? new ExitError(128, error.message) : error;
  }
}
