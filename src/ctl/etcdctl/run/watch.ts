// watch: prints events as they come, or runs a command for each.
import { quoteBytes, quoteText } from "../../../base/index.ts";
import { errorByMessage, errors } from "../../../core/errors/index.ts";
import { decodeEvent, decodeKeyValue, EventType } from "../../../core/proto/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { type Client, connect } from "../cluster/client.ts";
import { Watch, type WatchUpdate } from "../cluster/watch.ts";
import { watchView } from "../print/key-value.ts";
import { runChild } from "./child.ts";
import { environmentRange, parseWatchArguments, type WatchArguments } from "./watch-arguments.ts";

export async function watch(call: Call): Promise<void> {
  const range = environmentRange(call.environment);
  if (call.flags.bool("interactive")) {
    const { watchInteractively } = await import("./watch-interactive.ts");
    return await watchInteractively(call, range);
  }
  const asked = parseWatchArguments(call, range);
  using client = await connect(call);
  await follow(client, new Watch(client, asked.request), asked);
  throw new ExitError(5, "watch is canceled by the server");
}

export async function follow(
  client: Client,
  watch: Watch,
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
    for (const event of command === undefined ? [] : events) {
      await runFor(call, command ?? [], { event, revision });
    }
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

interface WatchedEvent {
  readonly event: Uint8Array;
  readonly revision: number;
}

/** The command reads the event from its environment. */
async function runFor(
  call: Call,
  command: readonly string[],
  watched: WatchedEvent,
): Promise<void> {
  const { type, kv } = decodeEvent(watched.event);
  const pair = kv && decodeKeyValue(kv);
  const nothing = new Uint8Array(0);
  const { failure } = await runChild(command, {
    ETCD_WATCH_REVISION: String(watched.revision),
    ETCD_WATCH_EVENT_TYPE: quoteText(type === EventType.DELETE ? "DELETE" : "PUT"),
    ETCD_WATCH_KEY: quoteBytes(pair?.key ?? nothing),
    ETCD_WATCH_VALUE: quoteBytes(pair?.value ?? nothing),
  });
  if (failure === undefined) return;
  const words = command.map((word) => quoteText(word)).join(" ");
  call.err(`command [${words}] error (${failure})\n`);
  throw new ExitError(1, "");
}
