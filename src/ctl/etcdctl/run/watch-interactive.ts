// watch -i: starts a watch for each line of input, and prints the events of all.
import {
  type Call,
  type CommandSpec,
  ExitError,
  parseArguments,
  flagSetOf,
  UsageError,
} from "../../command-line/index.ts";
import { watch as watchCommand } from "../commands/key-value.ts";
import { type Client, connect } from "../cluster/client.ts";
import { Watch } from "../cluster/watch.ts";
import { inputOf } from "../input/standard-input.ts";
import { wordsOf } from "../input/words.ts";
import { follow } from "./watch.ts";
import { parseWatchArguments, type WatchArguments } from "./watch-arguments.ts";

export async function watchInteractively(
  call: Call,
  environment: readonly string[],
): Promise<never> {
  using client = await connect(call);
  const watches: Watch[] = [];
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
      watches.push(begin(client, asked, fail));
    }
  }
}

function begin(client: Client, asked: WatchArguments, failed: (error: unknown) => void): Watch {
  const watch = new Watch(client, asked.request);
  follow(client, watch, asked).catch(failed);
  return watch;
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
