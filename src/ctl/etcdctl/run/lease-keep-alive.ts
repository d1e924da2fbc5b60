import { LeaseKeeper } from "../../../client/primitives/index.ts";
import { errors } from "../../../core/errors/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { connect, failureText } from "../cluster/client.ts";
import { keepAlive as keepLeaseAlive } from "../cluster/keep-alive.ts";
import { untilAborted } from "../cluster/pause.ts";
import { keepAliveView, leaseHex } from "../print/lease.ts";
import { leaseArgument, onlyArgument } from "./lease.ts";

export async function keepAlive(call: Call): Promise<void> {
  const id = leaseArgument(
    onlyArgument(call, "lease keep-alive command needs lease ID as argument"),
  );
  using client = await connect(call);
  if (call.flags.bool("once")) {
    const timeoutMs = client.settings.commandTimeoutMs;
    const renewal = new LeaseKeeper(client.wire).renewOnce(id, { timeoutMs });
    const answer = await renewal.catch((error: unknown) => {
      throw new ExitError(2, failureText(error));
    });
    if (answer.TTL <= 0) throw new ExitError(2, errors.leaseNotFound().message);
    return client.show(keepAliveView, answer);
  }
  await untilAborted(keepLeaseAlive(client, id, (answer) => client.show(keepAliveView, answer)));
  if (client.style.format === "simple") call.out(`lease ${leaseHex(id)} expired or revoked.\n`);
}
