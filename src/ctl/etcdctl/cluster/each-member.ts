// Helps commands that ask members one by one: those of `--endpoints`, or all of the cluster.
import { methods } from "../../../client/wire/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import type { Client } from "./client.ts";
import { clientFor } from "./client.ts";
import { readSettings, type Settings } from "./settings.ts";

/** A client that is connected to a single member. */
export interface EndpointClient {
  readonly endpoint: string;
  readonly connect: () => Promise<Client>;
}

export async function eachEndpoint(call: Call): Promise<readonly EndpointClient[]> {
  const settings = await readSettings(call);
  const endpoints =
    call.flags.get("cluster")?.value === true
      ? await clusterEndpoints(call, settings)
      : settings.endpoints;
  return endpoints.map((endpoint) => ({
    endpoint,
    connect: () => clientFor(call, { ...settings, endpoints: [endpoint] }),
  }));
}

async function clusterEndpoints(call: Call, settings: Settings): Promise<readonly string[]> {
  using client = await clientFor(call, settings);
  const wrapError = (failure: string): string =>
    `failed to fetch endpoints from etcd cluster member list: ${failure}`;
  const { members } = await client.ask(methods.memberList, { linearizable: true }, { wrapError });
  return members.flatMap(({ clientURLs }) => clientURLs);
}
