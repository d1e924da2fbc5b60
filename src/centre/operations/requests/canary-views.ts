// The canaries as a page shows them: all that run, or those of one request with the places where one can start.
import { id64Hex } from "../../../base/index.ts";
import { canariesPrefix, reportsPrefix, requestKeyOf, targetOf } from "../../../settings/index.ts";
import {
  type Canary,
  canaryOf,
  type CanaryRun,
  type Offer,
  pointersMax,
  readCanaries,
  readSlots,
} from "../../canaries/index.ts";
import { slotOfProcess } from "../../delivery/index.ts";
import { grantedParts } from "../../permissions/index.ts";
import { type RangeSet, unionOf } from "../../ranges/index.ts";
import { grantsOfMachine, missingGrants } from "../../requests/index.ts";
import { escapeBytes, escapeText, namedKeysMax } from "../../values/index.ts";
import type { Centre } from "../centre.ts";
import { outcomeOf } from "./canary-verdicts.ts";
import { readOpen } from "./stored.ts";

const summaryOf = ({ slot, label, startedAt, pointer, status }: Canary) => ({
  slot,
  label,
  startedAt,
  id: escapeBytes(pointer.id),
  target: escapeBytes(targetOf(pointer.id)),
  by: pointer.by ? escapeText(pointer.by) : undefined,
  time: pointer.time,
  /** Why no machine gets the request at present. */
  whySuspended: status.kind === "active" ? undefined : status.reason,
});

export type CanarySummary = ReturnType<typeof summaryOf>;

/** The active and suspended canaries whose requests the user may see. */
export async function listCanaries(centre: Centre) {
  const { etcd, signal } = centre;
  const { permissions } = await centre.identify();
  const items: CanarySummary[] = [];
  const { pointers } = await readSlots(etcd, { permissions, signal });
  const cluster = pointers.length > 0 ? id64Hex(await etcd.cluster.id({ signal })) : "";
  for (const stored of pointers.slice(0, pointersMax)) {
    const canary = await canaryOf(etcd, stored, { permissions, signal, cluster });
    if (typeof canary !== "string") items.push(summaryOf(canary));
  }
  return { items, isTruncated: pointers.length > pointersMax };
}

/** The readable keys on which `showCanaries` depends. */
export async function rangesOfCanaries(centre: Centre, id: Uint8Array): Promise<RangeSet> {
  const { permissions } = await centre.identify();
  const prefixes = [reportsPrefix, canariesPrefix, targetOf(id)].map((prefix) => ({ prefix }));
  return unionOf(
    [...prefixes, requestKeyOf(id)].flatMap((each) => grantedParts(each, permissions)),
  );
}

/** Returns undefined if the request is not open. */
export async function showCanaries(centre: Centre, id: Uint8Array) {
  const request = await readOpen(centre, id);
  if (request === undefined) return undefined;
  const { etcd, signal } = centre;
  const { permissions } = await centre.identify();
  const canaries = await readCanaries(etcd, request, { permissions, signal });
  if (!canaries.seesStatuses)
    return {
      whyUnknown: `To see or start a canary, you need read on the prefix ${reportsPrefix}.`,
    };
  const target = targetOf(id);
  const grantsOf = (slot: string) => ({
    machineGrants: grantsOfMachine(slot, target),
    missingGrants: missingGrants({ runCanary: slot }, target, permissions),
  });
  const runOf = (run: CanaryRun) => ({
    ...summaryOf(run),
    ...grantsOf(run.slot),
    verdict: run.verdict,
    /** An earlier canary of the same changes has failed, so only a completed hold lets them be approved. */
    needsHold:
      outcomeOf(run) === "passed" &&
      canaries.verdicts.some(({ slot, outcome }) => slot === run.slot && outcome === "failed"),
    unreadKeys: run.unreadKeys.slice(0, namedKeysMax).map(escapeBytes),
  });
  const offerOf = ({ processes, ...offer }: Offer) => ({
    ...offer,
    ...grantsOf(offer.slot),
    // A denial of another request, whose pointer may be a leftover, says nothing about this one.
    isDenied: processes.some(
      ({ status: { canary } }) =>
        canary?.state === "denied" && [0, request.revision].includes(canary.revision),
    ),
  });
  const { runs, offers, unchanged, lingering, mayBeMore } = canaries;
  const active = runs.filter(({ status }) => status.kind === "active").map(({ slot }) => slot);
  const [unseen] = canaries.unseen;
  return {
    runs: runs.map(runOf),
    offers: offers.filter(({ slot }) => !active.includes(slot)).map(offerOf),
    unchanged,
    lingering,
    unseen: unseen && {
      names: [...new Set(canaries.unseen.map(({ status }) => status.name))].slice(0, namedKeysMax),
      missingGrants: missingGrants({ seeCanary: slotOfProcess(unseen) ?? "" }, target, permissions),
    },
    mayBeMore,
  };
}
