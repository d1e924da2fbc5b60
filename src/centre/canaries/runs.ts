// The canaries of one request: how those that run are doing, and where one can be started.
import { equalBytes, groupBy } from "../../base/index.ts";
import { type Etcd, isPermissionDenied } from "../../client/index.ts";
import {
  canaryStatusOf,
  digestOfChanges,
  hasTried,
  holdsCanary,
  nameOfCanary,
  type Process,
  readsPatch,
  targetOf,
} from "../../settings/index.ts";
import { escapeBytes } from "../values/index.ts";
import {
  countAtStart,
  Fleet,
  type FleetOptions,
  type MachineRow,
  nameOrder,
  slotOfProcess,
  type Verdict,
} from "../delivery/index.ts";
import { readRequest, type RequestReview } from "../requests/index.ts";
import type { Choice, Offer } from "./plan.ts";
import {
  type Canary,
  canaryOf,
  labelOfSlot,
  readSlots,
  type Slots,
  type StoredPointer,
  withFailures,
} from "./read.ts";
import { type DoubtWait, downSlotsAmong, type Obstacle, obstacleToCanary } from "./readiness.ts";

export interface CanaryRun extends Canary {
  readonly verdict: Verdict;
  /** Its verdict is recorded under this digest of the request's changes. */
  readonly digest: string;
  /** The revision of the statuses. */
  readonly seenAt: number;
  /** Since this start, a machine has stored a failure or a process has exited. A suspension does not change that. */
  readonly hasFailed: boolean;
  readonly processesAtStart: number;
  readonly isTried: boolean;
  readonly obstacle: () => Promise<Obstacle | undefined>;
  /** The requested keys that none of its machines reads. */
  readonly unreadKeys: readonly Uint8Array[];
}

/** The recorded verdicts are only those about the request's changes. */
export interface RequestCanaries extends Slots {
  readonly runs: readonly CanaryRun[];
  readonly offers: readonly Offer[];
  /** Those with a verdict whose programs are all down. */
  readonly downSlots: ReadonlySet<string>;
  /** The running processes that say they have this request, but whose pointer the user cannot see. */
  readonly unseen: readonly Process[];
  /** The machines that may still have a canary that has ended. */
  readonly lingering: readonly MachineRow[];
  /** How many running machines read the request's keys and have no canary. */
  readonly unchanged: number;
  readonly mayBeMore: boolean;
  /** The user may read at least some statuses. */
  readonly seesStatuses: boolean;
  readonly obstacleTo: (choice: Choice, wait?: DoubtWait) => Promise<Obstacle | undefined>;
  /** The cluster's ID, for `planStart`. */
  readonly cluster: string;
}

type Request = Pick<RequestReview, "id" | "revision" | "request" | "current">;

const changesOf = ({ request }: Request) => ("problem" in request ? [] : request.changes);

async function runOf(fleet: Fleet, request: Request, canary: Canary): Promise<CanaryRun> {
  const { slot, pointer, status, startedAt } = canary;
  const changes = changesOf(request);
  const since = { revision: startedAt, processes: pointer.processes };
  const question = { kind: "canary", slot, pointer, status, changes, since } as const;
  const { members } = await fleet.select(question);
  const sources = [
    ...groupBy(members, (each) =>
      JSON.stringify([each.status.prefixes, each.status.keyHashes]),
    ).values(),
  ];
  const unread = changes.filter(
    (change) => !sources.some(([first]) => readsPatch(first!.status, [change])),
  );
  const name = nameOfCanary(pointer);
  const verdict = await fleet.judge(question);
  const isStored = fleet.canaryFailures.some((each) => each.slot === slot && each.canary === name);
  // An edited request has other changes, and a copied cluster has other machines.
  const isAsStarted =
    request.revision === pointer.revision && (pointer.cluster ?? fleet.cluster) === fleet.cluster;
  const present = members.filter((each) => each.life === "running" || each.modRevision > startedAt);
  return {
    ...canary,
    seenAt: fleet.revision,
    hasFailed: isAsStarted && (isStored || verdict.exited.length > 0),
    processesAtStart: countAtStart(since, members) ?? verdict.rows.length,
    isTried: isStored || present.some((each) => hasTried(each, pointer.revision)),
    obstacle: () => obstacleToCanary(fleet, { changes, choice: pointer }),
    verdict,
    digest: digestOfChanges(changes),
    unreadKeys: unread.map(({ key }) => key),
  };
}

async function runsOf(
  fleet: Fleet,
  request: Request,
  pointers: readonly StoredPointer[],
): Promise<CanaryRun[]> {
  const runs: CanaryRun[] = [];
  for (const { pointer, ...stored } of pointers) {
    if ("problem" in pointer || !equalBytes(pointer.id, request.id)) continue;
    const status = canaryStatusOf(pointer, { ...request, cluster: fleet.cluster });
    runs.push(await runOf(fleet, request, { ...stored, pointer, status }));
  }
  return runs;
}

/** It reads the statuses only if the request has a canary. */
export async function readRuns(
  etcd: Etcd,
  request: Request,
  options: FleetOptions,
): Promise<CanaryRun[]> {
  const { pointers } = await readSlots(etcd, options);
  const own = pointers.filter(
    ({ pointer }) => "id" in pointer && equalBytes(pointer.id, request.id),
  );
  return own.length === 0 ? [] : runsOf(await Fleet.read(etcd, options), request, own);
}

/** Returns undefined if the pointer's request is closed, or the user may not see it. */
export async function readRunOf(
  etcd: Etcd,
  stored: StoredPointer,
  options: FleetOptions,
): Promise<CanaryRun | undefined> {
  if ("problem" in stored.pointer) return undefined;
  const request = await readRequest(etcd, stored.pointer.id, options).catch((error: unknown) => {
    if (!isPermissionDenied(error)) throw error;
  });
  if (request === undefined) return undefined;
  return (await runsOf(await Fleet.read(etcd, options), request, [stored]))[0];
}

async function occupantOf(
  etcd: Etcd,
  stored: StoredPointer | undefined,
  { id, ...options }: FleetOptions & Pick<Request, "id"> & { readonly cluster: string },
): Promise<string | undefined> {
  if (stored === undefined) return undefined;
  const other = await canaryOf(etcd, stored, options);
  if (other === "unknown") return `${stored.label} may have a canary that you cannot see.`;
  if (other === "leftover" || equalBytes(other.pointer.id, id)) return undefined;
  return `${stored.label} has the canary of the request ${escapeBytes(other.pointer.id)}.`;
}

const distinct = (names: readonly string[]): string[] =>
  [...new Set(names)].toSorted(nameOrder.compare);

export async function readCanaries(
  etcd: Etcd,
  request: Request,
  options: FleetOptions,
): Promise<RequestCanaries> {
  const { id, revision } = request;
  // The statuses are read after the pointers, so they include every process that a pointer lists.
  const slots = await readSlots(etcd, options);
  const { pointers } = slots;
  const fleet = await Fleet.read(etcd, options);
  const { cluster } = fleet;
  const runs = await runsOf(fleet, request, pointers);
  const digest = digestOfChanges(changesOf(request));
  const { members } = await fleet.select({ kind: "change", revision, changes: changesOf(request) });
  const running = members.filter(({ life }) => life === "running");
  const offers: Offer[] = [];
  for (const [slot, processes] of groupBy(running, (each) => slotOfProcess(each) ?? "")) {
    if (slot === "") continue;
    const stored = pointers.find((each) => each.slot === slot);
    offers.push({
      slot,
      label: labelOfSlot(slot),
      replaces: stored?.startedAt ?? 0,
      occupant: await occupantOf(etcd, stored, { ...options, id, cluster }),
      processes,
      machines: distinct(
        processes.flatMap(({ environment, status }) => (environment ? [status.name] : [])),
      ),
      groups: distinct(processes.flatMap(({ status }) => status.canary?.group ?? [])),
    });
  }
  const lingering = await fleet.lingering(targetOf(id));
  const isListed = ({ status }: Process, rows: readonly MachineRow[]): boolean =>
    rows.some(({ name }) => name === status.name);
  const judged = runs.flatMap(({ verdict }) => verdict.rows);
  const others = running.filter((each) => !isListed(each, judged) && !isListed(each, lingering));
  const verdicts = withFailures(slots, fleet.canaryFailures).filter(
    (each) => each.digest === digest,
  );
  return {
    ...slots,
    verdicts,
    downSlots: await downSlotsAmong(
      fleet,
      verdicts.map(({ slot }) => slot),
    ),
    passes: slots.passes.filter((each) => each.digest === digest),
    obstacleTo: (choice, wait) =>
      obstacleToCanary(fleet, { changes: changesOf(request), choice }, wait),
    runs,
    offers: offers.toSorted((a, b) => nameOrder.compare(a.label, b.label)),
    unseen: others.filter(({ status }) => status.canary?.holds === revision),
    lingering: lingering.filter(({ name }) => !judged.some((row) => row.name === name)),
    unchanged: new Set(
      others
        .filter((each) => !holdsCanary(each))
        .map(({ status }) => `${status.name} ${status.host}`),
    ).size,
    mayBeMore: fleet.mayBeMore || slots.hasHiddenSlots,
    seesStatuses: fleet.revision > 0,
    cluster,
  };
}
