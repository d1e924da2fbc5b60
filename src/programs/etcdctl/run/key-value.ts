// get, put, del and compaction.
import { methods } from "../../../client/wire/index.ts";
import {
  makeRangeResponse,
  type RangeRequest,
  type RangeResponse,
} from "../../../core/proto/index.ts";
import { type Call, ExitError, onlyArgument } from "../../../io/command-line/index.ts";
import { type Client, connect, failureText } from "../cluster/client.ts";
import { counterOf, readInteger } from "../input/integers.ts";
import { inputOf } from "../../../terminal/input/index.ts";
import { deleteView, putView, rangeView } from "../print/key-value.ts";
import { deleteRequest, putRequest, rangeRequest } from "./key-value-requests.ts";

export async function get(call: Call): Promise<void> {
  const request = rangeRequest(call);
  using client = await connect(call);
  const { style } = client;
  const answer = call.flags.bool("stream")
    ? await streamed(client, request)
    : await client.ask(methods.range, request);
  if (call.flags.bool("count-only") && style.format !== "fields") {
    throw new ExitError(128, "--count-only is only for `--write-out=fields`");
  }
  const isValueOnly = call.flags.bool("print-value-only");
  if (isValueOnly && style.format !== "simple") {
    throw new ExitError(128, "print-value-only is only for `--write-out=simple`");
  }
  client.style = { ...style, isValueOnly };
  client.show(rangeView, answer);
}

/** Merges the chunks of a stream. A field that one chunk leaves out keeps its earlier value. */
async function streamed(
  { wire, settings }: Client,
  request: Partial<RangeRequest>,
): Promise<RangeResponse> {
  const whole = makeRangeResponse();
  const stream = wire.stream(methods.rangeStream, { timeoutMs: settings.commandTimeoutMs });
  stream.send(request);
  try {
    for await (const { rangeResponse: part } of stream) {
      if (part === undefined) continue;
      whole.header = part.header ?? whole.header;
      for (const kv of part.kvs) whole.kvs.push(kv);
      whole.more ||= part.more;
      whole.count = part.count || whole.count;
    }
  } catch (error) {
    throw new ExitError(1, failureText(error));
  }
  return whole;
}

/** A value from standard input is stored unchanged, including its last line end. */
export async function put(call: Call): Promise<void> {
  const request = await putRequest(call, () => inputOf(call).rest());
  using client = await connect(call);
  client.show(putView, await client.ask(methods.put, request));
}

export async function del(call: Call): Promise<void> {
  const request = await deleteRequest(call);
  using client = await connect(call);
  client.show(deleteView, await client.ask(methods.deleteRange, request));
}

export async function compaction(call: Call): Promise<void> {
  const text = onlyArgument(call, "compaction command needs 1 argument");
  const { value, error } = readInteger(text, { name: "ParseInt", base: 10 });
  if (error !== undefined) throw new ExitError(1, error);
  using client = await connect(call);
  const request = { revision: counterOf(value), physical: call.flags.bool("physical") };
  await client.ask(methods.compact, request);
  call.out(`compacted revision ${value}\n`);
}
