// Applies Alarm requests. They go through the log, so that every member rejects the same writes.
import {
  AlarmAction,
  type AlarmMember,
  type AlarmRequest,
  AlarmType,
  encodeAlarmResponse,
  makeAlarmMember,
} from "../proto/index.ts";
import { type Answer, answer } from "./answer.ts";
import type { Machine } from "./machine.ts";

export function applyAlarm(machine: Machine, request: AlarmRequest): Answer {
  const alarms = execute(machine, request);
  // Only the revision is known here. The RPC layer builds the header from it, and then calls the
  // encoder.
  return answer(machine.store.currentRevision, (header) => encodeAlarmResponse({ header, alarms }));
}

/** Executes the request, and returns the alarms to list in its response. */
function execute(machine: Machine, request: AlarmRequest): AlarmMember[] {
  const { alarms, records, effects } = machine;
  const { action, alarm, memberID } = request;
  const member = makeAlarmMember({ memberID, alarm });
  switch (action) {
    case AlarmAction.GET:
      return alarms.list(alarm);
    case AlarmAction.ACTIVATE:
      if (alarm === AlarmType.NONE) return [];
      // An alarm that is already raised is still part of the response (AlarmStore.Activate).
      if (!alarms.raise(alarm, memberID)) return [member];
      records.saveAlarm(member);
      effects.alarmChanged(member, true);
      return [member];
    case AlarmAction.DEACTIVATE:
      if (!alarms.disarm(alarm, memberID)) return [];
      records.deleteAlarm(member);
      effects.alarmChanged(member, false);
      return [member];
    default:
      return [];
  }
}
