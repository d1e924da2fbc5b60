// endpoint status, endpoint hashkv and defrag, which ask each endpoint in turn.
import { formatDuration } from "../../../base/index.ts";
import { methods } from "../../../client/wire/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { type Client, deadlineText } from "../cluster/client.ts";
import { eachEndpoint } from "../cluster/each-member.ts";
import { readSettings } from "../../../terminal/connection/index.ts";
import { type EndpointAnswer, hashView, statusView } from "../print/endpoint.ts";
import { print, type View } from "../print/view.ts";

interface Question<Answer> {
  readonly ask: (client: Client) => Promise<Answer>;
  readonly view: View<readonly EndpointAnswer<Answer>[]>;
  /** The missing words in "Failed to get the … of endpoint". */
  readonly what: string;
}

/** Prints the endpoints' responses, and returns the text of the last failure. */
async function askAll<Answer>(
  call: Call,
  { ask, view, what }: Question<Answer>,
): Promise<string | undefined> {
  const answers: EndpointAnswer<Answer>[] = [];
  let failure: string | undefined;
  const settings = await readSettings(call);
  const endpoints = await eachEndpoint(call, settings);
  for (const { endpoint, shown, connect } of endpoints) {
    try {
      using client = await connect();
      answers.push({ endpoint, answer: await ask(client) });
    } catch (error) {
      if (!(error instanceof ExitError) || error.exitCode !== 1) throw error;
      failure = error.message;
      call.err(`Failed to get the ${what} of endpoint ${shown} (${failure})\n`);
    }
  }
  if (endpoints.length > 0) print(view, answers, settings.style, call.out);
  return failure;
}

export async function status(call: Call): Promise<number> {
  const failure = await askAll(call, {
    ask: (client) => client.ask(methods.status, {}),
    view: statusView,
    what: "status",
  });
  return failure === undefined ? 0 : 1;
}

export async function hashKv(call: Call): Promise<void> {
  const revision = call.flags.integer("rev");
  const failure = await askAll(call, {
    ask: (client) => client.ask(methods.hashKV, { revision }),
    view: hashView,
    what: "hash",
  });
  if (failure !== undefined) throw new ExitError(1, failure);
}

const timeoutHint =
  "hint: the member may still be defragmenting; to wait for it, use a longer --command-timeout\n";

/** Defragments one member at a time, because each may block meanwhile. */
export async function defrag(call: Call): Promise<number> {
  let status = 0;
  for (const { endpoint, shown, connect } of await eachEndpoint(call, await readSettings(call))) {
    const startedMs = performance.now();
    const took = (): string => `took ${formatDuration(performance.now() - startedMs)}`;
    try {
      using client = await connect();
      await client.ask(methods.defragment, {});
      call.out(`Finished defragmenting etcd member[${endpoint}]. ${took()}\n`);
    } catch (error) {
      if (!(error instanceof ExitError) || error.exitCode !== 1) throw error;
      const failure = `${took()}. (${error.message})`;
      call.err(`Failed to defragment etcd member[${shown}]. ${failure}\n`);
      if (error.message === deadlineText && error.hint === undefined) call.err(timeoutHint);
      status = 1;
    }
  }
  return status;
}
