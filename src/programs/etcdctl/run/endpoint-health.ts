// endpoint health: an endpoint is healthy if it serves a read that needs a quorum, and there is no
// alarm.
import {
  formatDuration,
  invalidEndpointText,
  redactLogins,
  tryParseEndpoint,
} from "../../../base/index.ts";
import { methods } from "../../../client/wire/index.ts";
import { errors } from "../../../core/errors/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import type { Client } from "../cluster/client.ts";
import { eachEndpoint, type EndpointClient } from "../cluster/each-member.ts";
import { readSettings } from "../../../terminal/connection/index.ts";
import { alarmName } from "../print/cluster.ts";
import { type Health, healthView } from "../print/endpoint.ts";
import { print } from "../print/view.ts";
import { alarmsOf } from "./alarm.ts";

export async function health(call: Call): Promise<void> {
  const settings = await readSettings(call);
  const { style } = settings;
  const list = await Promise.all((await eachEndpoint(call, settings)).map(check));
  if (style.format === "simple") {
    for (const { endpoint, error } of list) {
      if (error === "") continue;
      call.err(`${redactLogins(endpoint)} is unhealthy: failed to commit proposal: ${error}\n`);
    }
  }
  if (list.length > 0) print(healthView, list, style, call.out);
  if (list.some(({ error }) => error !== "")) throw new ExitError(1, "unhealthy cluster");
}

async function check({ endpoint, connect }: EndpointClient): Promise<Health> {
  if (tryParseEndpoint(endpoint) === undefined) {
    return { endpoint, health: false, took: "0s", error: invalidEndpointText(endpoint) };
  }
  using client = await connect();
  client.logger = "client";
  const startedMs = performance.now();
  const readError = await failureOf(() =>
    client.ask(methods.range, { key: Buffer.from("health") }),
  );
  const took = formatDuration(performance.now() - startedMs);
  // "Permission denied" also proves that a quorum responded.
  const isRead = readError === "" || readError === errors.permissionDenied().message;
  const error = isRead ? await alarmError(client) : readError;
  return { endpoint, health: error === "", took, error };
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
