import { methods } from "../../../client/wire/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { eachEndpoint } from "../cluster/each-endpoint.ts";
import { readInteger } from "../input/integers.ts";
import { moveLeaderView } from "../print/cluster.ts";
import { onlyArgument } from "./lease.ts";

/** Only the leader can hand over, so it is looked for among the endpoints. */
export async function moveLeader(call: Call): Promise<void> {
  const text = onlyArgument(call, "move-leader command needs 1 argument");
  const { value: to, error } = readInteger(text, { name: "ParseUint", base: 16 });
  if (error !== undefined) throw new ExitError(128, error);
  const endpoints = await eachEndpoint(call);
  for (const { connect } of endpoints) {
    using client = await connect();
    const { header, leader: from } = await client.ask(methods.status, {});
    if (header?.memberId !== from) continue;
    const answer = await client.ask(methods.moveLeader, { targetID: to });
    return client.show(moveLeaderView, { from, to, answer });
  }
  const names = endpoints.map(({ endpoint }) => endpoint).join(" ");
  throw new ExitError(128, `no leader endpoint given at [${names}]`);
}
