import { formatDuration } from "../../../base/index.ts";
import { methods } from "../../../client/wire/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { eachEndpoint } from "../cluster/each-endpoint.ts";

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
