// Alarms of the cluster (etcd's v3alarm): raised and disarmed by log entries, kept in bucket `alarm`.
import { compareId64, type Id64 } from "../../base/index.ts";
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

export class Alarms {
  readonly #raised = new Map<number, Set<Id64>>();

  restore(members: Iterable<AlarmMember>): void {
    this.#raised.clear();
    for (const { alarm, memberID } of members) this.#membersOf(alarm).add(memberID);
  }

  /** True when it was not raised before. */
  raise(alarm: number, memberID: Id64): boolean {
    const members = this.#membersOf(alarm);
    if (members.has(memberID)) return false;
    members.add(memberID);
    return true;
  }

  /** True when it was raised. */
  disarm(alarm: number, memberID: Id64): boolean {
    return this.#membersOf(alarm).delete(memberID);
  }

  isRaised(alarm: number): boolean {
    // Fast path: every request checks this, and usually no alarm was ever raised.
    return this.#raised.size > 0 && (this.#raised.get(alarm)?.size ?? 0) > 0;
  }

  /** Lists the alarms of one type, or all for NONE, sorted by type and member. */
  list(alarm: number): AlarmMember[] {
    const types = [...this.#raised.keys()].toSorted((a, b) => a - b);
    return types
      .filter((type) => alarm === AlarmType.NONE || type === alarm)
      .flatMap((type) =>
        [...this.#membersOf(type)]
          .toSorted(compareId64)
          .map((memberID) => makeAlarmMember({ memberID, alarm: type })),
      );
  }

  #membersOf(alarm: number): Set<Id64> {
    let members = this.#raised.get(alarm);
    if (members === undefined) {
      members = new Set();
      this.#raised.set(alarm, members);
    }
    return members;
  }
}

// Alarm requests: they go through the log, so that every member refuses the same writes.
export function applyAlarm(machine: Machine, request: AlarmRequest): Answer {
  const alarms = changed(machine, request);
  // As in etcd, the header stays empty here. The RPC layer fills it.
  return answer(machine.store.currentRevision, (header) => encodeAlarmResponse({ header, alarms }));
}

function changed(machine: Machine, request: AlarmRequest): AlarmMember[] {
  const { alarms, records, effects } = machine;
  const { action, alarm, memberID } = request;
  const member = makeAlarmMember({ memberID, alarm });
  switch (action) {
    case AlarmAction.GET:
      return alarms.list(alarm);
    case AlarmAction.ACTIVATE:
      if (alarm === AlarmType.NONE) return [];
      // An alarm that is already raised is still part of the answer (AlarmStore.Activate).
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
