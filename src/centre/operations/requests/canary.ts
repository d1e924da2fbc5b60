// Starts and stops the canaries of a request.
import { digestOfChanges, isEnvironmentSchemaKey } from "../../../settings/index.ts";
import {
  type CanaryRun,
  type Choice,
  choose,
  type Doubt,
  type DoubtWait,
  labelOfSlot,
  type Offer,
  planStart,
  planStop,
  readCanaries,
  readPointer,
  readRunOf,
  type StoredPointer,
} from "../../canaries/index.ts";
import type { Permissions } from "../../permissions/index.ts";
import { missingGrants } from "../../requests/index.ts";
import { commit, RefusedWrite } from "../../writes/index.ts";
import { type Centre, statementOf } from "../centre.ts";
import { type Outcome, type Plan, planOf, type Refusal } from "../plan.ts";
import { recordSkip, recordVerdicts, slotsOf, unrecordedFindings } from "./canary-verdicts.ts";
import { planRelease, type Releasing, type RequestPlan } from "./release.ts";
import {
  absenceError,
  forbiddenBy,
  readClosed,
  readOpen,
  readReviewed,
  refusalsOf,
} from "./stored.ts";

/** A step never moves on to a canary that its user was not shown. */
interface ShownSlot {
  readonly slot: string;
  /** The revision of the slot's pointer that was shown, or 0 if it had none. */
  readonly replaces: number;
}

const refusalToRun = (slots: readonly string[], permissions: Permissions): Refusal | undefined =>
  slots
    .map((slot) =>
      forbiddenBy(
        missingGrants({ runCanary: slot }, new Uint8Array(), permissions),
        `start or stop a canary on ${labelOfSlot(slot)}`,
      ),
    )
    .find((refusal) => refusal !== undefined);

/** @throws RefusedWrite if the slot has another pointer than the one that was shown. */
async function readShown(centre: Centre, shown: ShownSlot): Promise<StoredPointer | undefined> {
  const stored = await readPointer(centre.etcd, shown.slot, centre);
  if ((stored?.startedAt ?? 0) === shown.replaces) return stored;
  throw new RefusedWrite(
    `somebody has started or stopped a canary on ${labelOfSlot(shown.slot)} meanwhile. Look again`,
  );
}

async function readRunsOf(
  centre: Centre,
  pointers: readonly (StoredPointer | undefined)[],
): Promise<CanaryRun[]> {
  const { etcd, signal } = centre;
  const { permissions } = await centre.identify();
  const runs: (CanaryRun | undefined)[] = [];
  for (const stored of pointers)
    runs.push(stored && (await readRunOf(etcd, stored, { permissions, signal })));
  return runs.filter((run) => run !== undefined);
}

interface Starting extends Releasing {
  /** A function gets what can be chosen. */
  readonly choice: Choice | ((offers: readonly Offer[]) => Choice);
  /** Without it, the choice may be in any slot. */
  readonly shown?: ShownSlot | undefined;
  /** The canary of another request may be ended. */
  readonly endsOther?: boolean | undefined;
  /** `judgeCanary` follows, where no canary passes while a status is hidden, and none should wait for unhealthy machines. */
  readonly willBeJudged?: boolean;
  readonly wait?: DoubtWait | undefined;
}

interface CanaryPlan extends RequestPlan {
  /** The canary of another request that this start ends, as a sentence. */
  readonly occupant: string | undefined;
  /** Set if the machines cannot take a canary. The plan then only records that for the approval. */
  readonly whySkipped?: string;
  /** Set while it is open whether the machines can take a canary. The plan must not be run, but made again later. */
  readonly doubt?: Doubt | undefined;
}

/** Returns undefined if the request needs no canary, because it changes nothing that a machine reads. */
export async function startCanary(
  centre: Centre,
  asked: Starting,
): Promise<CanaryPlan | undefined> {
  const { shown } = asked;
  const request = await readReviewed(centre, asked, { isRelease: true });
  const isValid = request.refusal === undefined;
  if (isValid && request.changes.every(({ key }) => isEnvironmentSchemaKey(key))) return undefined;
  const { etcd, known, permissions, signal } = await centre.knowledge();
  const deniedSlot = shown && refusalToRun([shown.slot], permissions);
  if (shown !== undefined && deniedSlot === undefined) await readShown(centre, shown);
  const { applications } = known;
  const canaries = await readCanaries(etcd, request, { applications, permissions, signal });
  const offers = canaries.offers
    .filter(({ slot }) => shown === undefined || slot === shown.slot)
    .map((offer) => ({ ...offer, replaces: shown?.replaces ?? offer.replaces }));
  const needsStatuses = asked.willBeJudged === true || !canaries.seesStatuses;
  const unseen = needsStatuses ? missingGrants("seeReports", request.id, permissions) : undefined;
  const refusal =
    refusalsOf(request, permissions).approve ?? deniedSlot ?? forbiddenBy(unseen, "start a canary");
  const pick = (): Choice =>
    typeof asked.choice === "function" ? asked.choice(offers) : asked.choice;
  const choice = refusal === undefined ? pick() : undefined;
  const obstacle =
    choice && asked.willBeJudged ? await canaries.obstacleTo(choice, asked.wait) : undefined;
  const whySkipped = obstacle?.kind === "lasting" ? obstacle.cause : undefined;
  if (whySkipped !== undefined) {
    const skip = await planRelease(centre, request, asked, {
      verb: "start a canary",
      findings: [],
      async write() {
        const digest = digestOfChanges(
          request.changes.map(({ key, wanted }) => ({ key, value: wanted?.value })),
        );
        const slots = await slotsOf(centre, request, canaries);
        await recordSkip(centre, { slots, digest, cause: whySkipped });
        return request.revision;
      },
    });
    return { ...skip, occupant: undefined, whySkipped };
  }
  const selections = choice === undefined || obstacle !== undefined ? [] : choose(offers, choice);
  const chosen = selections.map(({ offer }) => offer);
  const slots = chosen.map(({ slot }) => slot);
  const occupant = chosen.find((offer) => offer.occupant !== undefined)?.occupant;
  const occupied: Refusal | undefined =
    occupant === undefined || asked.endsOther === true
      ? undefined
      : { kind: "impossible", reason: occupant.replace(/\.$/, "") };
  const replaced = await readRunsOf(
    centre,
    canaries.pointers.filter(({ slot }) => slots.includes(slot)),
  );
  const plan = await planRelease(centre, request, asked, {
    verb: "start a canary",
    findings: await unrecordedFindings(centre, replaced),
    refusal: refusal ?? refusalToRun(slots, permissions) ?? occupied,
    async write() {
      const { by, time } = await statementOf(centre, {});
      const start = planStart(request, selections, { by, time, cluster: canaries.cluster });
      await recordVerdicts(centre, replaced);
      return commit(etcd, start);
    },
  });
  return { ...plan, occupant, doubt: obstacle?.kind === "doubt" ? obstacle : undefined };
}

interface Stop {
  readonly pointers: readonly Pick<StoredPointer, "slot" | "startedAt">[];
  readonly runs: readonly CanaryRun[];
  readonly refusal: Refusal | undefined;
  readonly findings?: Plan["findings"];
}

const planStopOf = async (centre: Centre, { pointers, runs, refusal, findings = [] }: Stop) =>
  planOf<Outcome>(centre, {
    revision: Math.max(0, ...pointers.map(({ startedAt }) => startedAt)),
    steps: pointers.map(({ slot }) => `stop the canary on ${labelOfSlot(slot)}`),
    findings: [...findings, ...(await unrecordedFindings(centre, runs))],
    refusal,
    async write() {
      if (pointers.length === 0) return { kind: "unchanged" };
      await recordVerdicts(centre, runs);
      return { kind: "written", revision: await commit(centre.etcd, planStop(pointers)) };
    },
  });

/** Stops whatever the slot has, even if the user may not see its request. */
export async function stopCanary(centre: Centre, shown: ShownSlot): Promise<Plan> {
  const refusal = refusalToRun([shown.slot], (await centre.identify()).permissions);
  const stored = refusal === undefined ? await readShown(centre, shown) : undefined;
  const runs = await readRunsOf(centre, [stored]);
  return planStopOf(centre, { pointers: stored ? [stored] : [], runs, refusal });
}

/** Stops all canaries of a request. A decision has already ended them. */
export async function stopCanaries(centre: Centre, id: Uint8Array): Promise<Plan> {
  const { etcd, signal } = centre;
  const { permissions } = await centre.identify();
  const request = await readOpen(centre, id);
  if (request === undefined) {
    const closed = await readClosed(centre, id);
    if (closed.decided === undefined) throw absenceError(id, closed);
    return planStopOf(centre, { pointers: [], runs: [], refusal: undefined });
  }
  const { runs, unseen } = await readCanaries(etcd, request, { permissions, signal });
  const text = "some machines report this canary, but you cannot see a pointer of theirs";
  return planStopOf(centre, {
    pointers: runs,
    runs,
    refusal: refusalToRun(
      runs.map(({ slot }) => slot),
      permissions,
    ),
    findings:
      unseen.length > 0 && runs.length === 0 ? [{ kind: "canary", blocks: false, text }] : [],
  });
}
