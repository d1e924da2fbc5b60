// alarm list and disarm.
import { methods } from "../../../client/wire/index.ts";
import { AlarmAction, type AlarmResponse, AlarmType } from "../../../core/proto/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { type Client, connect } from "../cluster/client.ts";
import { alarmView } from "../print/cluster.ts";

function noArguments(call: Call, name: string): void {
  if (call.arguments.length === 0) return;
  throw new ExitError(128, `alarm ${name} command accepts no arguments`);
}

export const alarmsOf = (client: Client): Promise<AlarmResponse> =>
  client.ask(methods.alarm, { action: AlarmAction.GET, alarm: AlarmType.NONE });

export async function list(call: Call): Promise<void> {
  noArguments(call, "list");
  using client = await connect(call);
  client.show(alarmView, await alarmsOf(client));
}

/** Disarms the alarms one by one, as clientv3 does. The answer lists them, and has no header. */
export async function disarm(call: Call): Promise<void> {
  noArguments(call, "disarm");
  using client = await connect(call);
  const raised = await alarmsOf(client);
  const gone: AlarmResponse = { header: undefined, alarms: [] };
  for (const { memberID, alarm } of raised.alarms) {
    const request = { action: AlarmAction.DEACTIVATE, memberID, alarm };
    gone.alarms.push(...(await client.ask(methods.alarm, request)).alarms);
  }
  client.show(alarmView, gone);
}
