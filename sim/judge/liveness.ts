// Checks that the cluster recovers within a time limit after all faults have ended.
import {
  AlarmAction,
  AlarmType,
  encodeAlarmRequest,
  makeAlarmRequest,
} from "../../src/core/proto/index.ts";
import { Clients } from "../load/clients.ts";
import type { PlannedAction, PlannedOp } from "../plan.ts";
import type { Stage } from "../stage.ts";
import { hold } from "./violation.ts";

const stepUs = 200_000;

/** Runs the world until the cluster has recovered, or until `endUs`. */
export function checkLiveness(
  world: Stage,
  endUs: number,
  runUntil: (untilUs: number) => void,
): void {
  let wrong: string | undefined = "";
  const { electionMs } = world.plan.cluster;
  const writes = new Final(world);
  while (world.loop.nowUs < endUs) {
    runUntil(Math.min(endUs, world.loop.nowUs + stepUs));
    wrong = leaderless(world) ?? disarm(world);
    if (wrong !== undefined) continue;
    writes.begin();
    wrong = writes.wrong ?? lagging(world) ?? unwatched(world);
    // Run a little longer to check that the cluster stays stable.
    if (wrong === undefined) {
      const unanswered = askProgress(world);
      runUntil(Math.min(endUs, world.loop.nowUs + electionMs * 1000));
      // On a long link, a lease's checkpoint is on its way most of the time.
      while (lagging(world) !== undefined && world.loop.nowUs < endUs)
        runUntil(Math.min(endUs, world.loop.nowUs + stepUs));
      wrong = lagging(world) ?? unwatched(world) ?? unanswered();
      if (wrong === undefined) return;
    }
  }
  hold(wrong === undefined, "liveness", () => String(wrong));
}

function leaderless({ members }: Stage): string | undefined {
  const leaders = members.filter(({ server }) => server?.raft.role === "leader");
  if (leaders.length !== 1) return `${leaders.length} members lead`;
  const unready = members.find(({ isReady }) => !isReady);
  if (unready !== undefined) return `${unready.name} serves no clients yet`;
  const lead = leaders[0]!.id;
  const strays = members.filter(({ server }) => server?.loop.lead !== lead);
  return strays.length === 0 ? undefined : `${strays[0]!.name} does not know the leader`;
}

/** Disarms NOSPACE alarms, as an operator would after the disks have recovered. */
export function disarm({ members, loop }: Stage): string | undefined {
  const leader = members.find(({ server }) => server?.raft.role === "leader")!;
  const raised = leader.server!.alarms.list(AlarmType.NOSPACE);
  if (raised.length === 0) return undefined;
  loop.after(0, leader.process, "operator", () => {
    for (const { memberID, alarm } of raised) {
      const request = makeAlarmRequest({ action: AlarmAction.DEACTIVATE, memberID, alarm });
      leader.server?.loop.propose("upkeep", "alarm", encodeAlarmRequest(request), () => {});
    }
  });
  return `${raised.length} alarms are raised`;
}

function lagging({ members, oracle }: Stage): string | undefined {
  const late = members.find(({ server }) => server?.loop.appliedIndex !== oracle.lastIndex);
  if (late === undefined) return undefined;
  return `${late.name} applied ${late.server?.loop.appliedIndex} of ${oracle.lastIndex}`;
}

function unwatched({ watchers }: Stage): string | undefined {
  for (const watcher of watchers) if (watcher.behind !== undefined) return watcher.behind;
  return undefined;
}

/** Requests progress on every stream. The returned function names a stream that got no answer (W13). */
function askProgress(world: Stage): () => string | undefined {
  const asked = world.watchers.filter((watcher) => watcher.expectsProgress);
  const before = asked.map((watcher) => watcher.progressReceived);
  for (const watcher of asked) world.askProgress(watcher);
  return () => {
    const silent = asked.find((watcher, at) => watcher.progressReceived === before[at]);
    return silent === undefined ? undefined : `${silent.name} asked for progress in vain`;
  };
}

/** Sends a write and a read to every member once there is a leader. Retries if an election interferes. */
class Final {
  readonly #world: Stage;
  #clients: Clients | undefined;
  #wanted = 0;

  constructor(world: Stage) {
    this.#world = world;
  }

  begin(): void {
    if (this.#clients !== undefined && this.#clients.errors === 0) return;
    const { loop, oracle, members, history } = this.#world;
    const actions: PlannedAction[] = [
      { kind: "put", key: "k00", value: "last" },
      { kind: "range", key: "\0", end: "\0" },
    ];
    const ops: PlannedOp[] = members.flatMap(({ index }) =>
      actions.map((action) => ({ atMs: 0, client: index, member: index, user: "root", action })),
    );
    this.#clients?.stop();
    this.#clients = new Clients({ loop, oracle, members: () => members, history }, ops);
    this.#world.finalClients = this.#clients;
    this.#wanted = ops.length;
  }

  get wrong(): string | undefined {
    const { answers, errors } = this.#clients!;
    if (errors > 0) return `${errors} calls at the end failed`;
    return answers === this.#wanted
      ? undefined
      : `${answers} of ${this.#wanted} last calls answered`;
  }
}
