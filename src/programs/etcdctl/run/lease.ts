// lease grant, revoke, timetolive, list and keep-alive.
import { LeaseKeeper } from "../../../client/primitives/index.ts";
import { methods } from "../../../client/wire/index.ts";
import { errors } from "../../../core/errors/index.ts";
import { type Call, ExitError, onlyArgument } from "../../../io/command-line/index.ts";
import { connect, failureText } from "../cluster/client.ts";
import { keepAlive as keepLeaseAlive } from "../cluster/keep-alive.ts";
import { untilAborted } from "../../../terminal/connection/index.ts";
import { counterOf, hexLease, readInteger } from "../input/integers.ts";
import {
  grantView,
  keepAliveView,
  leaseHex,
  leasesView,
  revokeView,
  timeToLiveView,
} from "../print/lease.ts";

const leaseArgument = (text: string): bigint => hexLease(text, "bad lease ID arg");

export async function grant(call: Call): Promise<void> {
  const text = onlyArgument(call, "lease grant command needs TTL argument");
  const { value, error } = readInteger(text, { name: "ParseInt", base: 10 });
  if (error !== undefined) throw new ExitError(128, `bad TTL (${error})`);
  using client = await connect(call);
  const wrapError = (failure: string): string => `failed to grant lease (${failure})`;
  const request = { TTL: counterOf(value) };
  client.show(grantView, await client.ask(methods.leaseGrant, request, { wrapError }));
}

export async function revoke(call: Call): Promise<void> {
  const id = leaseArgument(onlyArgument(call, "lease revoke command needs 1 argument"));
  using client = await connect(call);
  const wrapError = (failure: string): string => `failed to revoke lease (${failure})`;
  const answer = await client.ask(methods.leaseRevoke, { ID: id }, { wrapError });
  client.show(revokeView, { id, answer });
}

export async function timeToLive(call: Call): Promise<void> {
  const text = onlyArgument(call, "lease timetolive command needs lease ID as argument");
  using client = await connect(call);
  const showsKeys = call.flags.bool("keys");
  const request = { ID: leaseArgument(text), keys: showsKeys };
  const answer = await client.ask(methods.leaseTimeToLive, request, { exitCode: 2 });
  client.show(timeToLiveView, { answer, showsKeys });
}

export async function list(call: Call): Promise<void> {
  using client = await connect(call);
  client.show(leasesView, await client.ask(methods.leaseLeases, {}, { exitCode: 2 }));
}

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
  // Go's etcdctl ignores a failed write, so a full disk does not let the lease expire.
  call.treatOutputAsLog?.({ exitsOnClosedPipe: true });
  await untilAborted(keepLeaseAlive(client, id, (answer) => client.show(keepAliveView, answer)));
  if (client.style.format === "simple") call.out(`lease ${leaseHex(id)} expired or revoked.\n`);
}
