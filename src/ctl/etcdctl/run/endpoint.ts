// endpoint status, endpoint hashkv and defrag, which ask each endpoint in turn.
import { formatDuration } from "../../../base/index.ts";
import { methods } from "../../../client/wire/index.ts";
import { errors } from "../../../core/errors/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { type Client, eachEndpoint, type EndpointClient } from "../cluster/client.ts";
import { alarmName } from "../print/cluster.ts";
import {
  type EndpointAnswer,
  hashView,
  type Health,
  healthView,
  statusView,
} from "../print/endpoint.ts";
import { render, type Style, type View } from "../print/view.ts";
import { alarmsOf } from "./alarm.ts";

interface Question<Answer> {
  readonly ask: (client: Client) => Promise<Answer>;
  readonly view: View<readonly EndpointAnswer<Answer>[]>;
  /** The missing words in "Failed to get the … of endpoint". */
  readonly what: string;
}

/** Returns the endpoints' answers, and the text of the last failure. */
async function askAll<Answer>(
  call: Call,
  { ask, view, what }: Question<Answer>,
): Promise<string | undefined> {
  const answers: EndpointAnswer<Answer>[] = [];
  let failure: string | undefined;
  const endpoints = await eachEndpoint(call);
  let last: Client | undefined;
  for (const { endpoint, connect } of endpoints) {
    using client = await connect();
    last = client;
    try {
      answers.push({ endpoint, answer: await ask(client) });
    } catch (error) {
      if (!(error instanceof ExitError) || error.exitCode !== 1) throw error;
      failure = error.message;
      call.err(`Failed to get the ${what} of endpoint ${endpoint} (${failure})\n`);
    }
  }
  if (last !== undefined) call.out(render(view, answers, last.style));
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

/** Defragments one member at a time, because each may block meanwhile. */
export async function defrag(call: Call): Promise<number> {
  let status = 0;
  for (const { endpoint, connect } of await eachEndpoint(call)) {
    using client = await connect();
    const startedMs = performance.now();
    const took = (): string => `took ${formatDuration(performance.now() - startedMs)}`;
    try {
      await client.ask(methods.defragment, {});
      call.out(`Finished defragmenting etcd member[${endpoint}]. ${took()}\n`);
    } catch (error) {
      if (!(error instanceof ExitError) || error.exitCode !== 1) throw error;
      const failure = `${took()}. (${error.message})`;
      call.err(`Failed to defragment etcd member[${endpoint}]. ${failure}\n`);
      status = 1;
    }
  }
  return status;
}

// endpoint health: a read that needs a quorum, and no alarm.
export async function health(call: Call): Promise<void> {
  const endpoints = await eachEndpoint(call);
  const checked = await Promise.all(endpoints.map(check));
  const list = checked.map((one) => one.health);
  const style = checked[0]?.style;
  if (style?.format === "simple") {
    for (const { endpoint, error } of list) {
      if (error === "") continue;
      call.err(`${endpoint} is unhealthy: failed to commit proposal: ${error}\n`);
    }
  }
  if (style !== undefined) call.out(render(healthView, list, style));
  if (list.some(({ error }) => error !== "")) throw new ExitError(1, "unhealthy cluster");
}

async function check({
  endpoint,
  connect,
}: EndpointClient): Promise<{ health: Health; style: Style }> {
  using client = await connect();
  const { style } = client;
  client.logger = "client";
  const startedMs = performance.now();
  const readError = await failureOf(() =>
    client.ask(methods.range, { key: Buffer.from("health") }),
  );
  const took = formatDuration(performance.now() - startedMs);
  // "Permission denied" also proves that a quorum answered.
  const isRead = readError === "" || readError === errors.permissionDenied().message;
  const error = isRead ? await alarmError(client) : readError;
  return { health: { endpoint, health: error === "", took, error }, style };
}

async function alarmError(client: Client): Promise<string> {
  let names = "";
  const failure = await failureOf(async () => {
    const { alarms } = await alarmsOf(client);
    for (const { alarm } of alarms) names += `${alarmName(alarm)} `;
  });
  if (failure !== "") return "Unable to fetch the alarm list";
  return names === "" ? "" : `Active Alarm(s): ${names}`;
}

async function failureOf(work: () => Promise<unknown>): Promise<string> {
  try {
    await work();
    return "";
  } catch (error) {
    if (error instanceof ExitError) return error.message;
    throw error;
  }
}
