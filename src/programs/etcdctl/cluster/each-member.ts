// Helps commands that ask members one by one: those of `--endpoints`, or all of the cluster.
import { invalidEndpointText, redactLogins, tryParseEndpoint } from "../../../base/index.ts";
import { methods } from "../../../client/wire/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import type { Client } from "./client.ts";
import { clientFor } from "./client.ts";
import type { Settings } from "../../../terminal/connection/index.ts";

/** A client that is connected to a single member. */
export interface EndpointClient {
  /** As it was given, for results on standard output. */
  readonly endpoint: string;
  /** Without a password, for error messages. */
  readonly shown: string;
  /** Rejects with an ExitError of code 1 if the endpoint is invalid. */
  readonly connect: () => Promise<Client>;
}

export async function eachEndpoint(
  call: Call,
  settings: Settings,
): Promise<readonly EndpointClient[]> {
  const endpoints =
    call.flags.get("cluster")?.value === true
      ? await clusterEndpoints(call, settings)
      : settings.givenEndpoints;
  return endpoints.map((endpoint) => ({
    endpoint,
    shown: redactLogins(endpoint),
    connect: async () => {
      const parsed = tryParseEndpoint(endpoint);
      if (parsed === undefined) throw new ExitError(1, invalidEndpointText(endpoint));
      return await clientFor(call, { ...settings, endpoints: [parsed.text] });
    },
  }));
}

async function clusterEndpoints(call: Call, settings: Settings): Promise<readonly string[]> {
  using client = await clientFor(call, settings);
  const wrapError = (failure: string): string =>
    `failed to fetch endpoints from etcd cluster member list: ${failure}`;
  const { members } = await client.ask(methods.memberList, { linearizable: true }, { wrapError });
  return members.flatMap(({ clientURLs }) => clientURLs);
}
