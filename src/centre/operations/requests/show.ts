// One request with the review of its approval, or else its decision.
import { mayHideKeys, unwritable } from "../../permissions/index.ts";
import { decisionKeyOf, isUndone, requestKeyOf } from "../../requests/index.ts";
import type { Centre } from "../centre.ts";
import { planApprovalOf } from "./approve.ts";
import type { Releasing, RequestPlan } from "./release.ts";
import { digestOf, readClosed, readOpen, type Refusals, refusalsOf } from "./stored.ts";
import { decisionSummaryOf, type RequestSummary } from "./summary.ts";

type ShownRequest =
  | {
      readonly state: "open";
      readonly approval: RequestPlan;
      readonly digest: string;
      readonly refusals: Refusals;
      /** As it was typed, for a renewal. */
      readonly reason: string;
    }
  | {
      readonly state: "decided";
      readonly summary: RequestSummary;
      /** The user may write some of its keys. The plan of an undo names the others. */
      readonly mayUndo: boolean;
    }
  /** Without these grants, a decision cannot be told from a withdrawal. */
  | { readonly state: "absent"; readonly missingGrants: string | undefined };

async function showClosed(centre: Centre, id: Uint8Array): Promise<ShownRequest> {
  const { decided, missingGrants } = await readClosed(centre, id);
  if (decided === undefined) return { state: "absent", missingGrants };
  const { permissions } = await centre.identify();
  const summary = decisionSummaryOf(decided, permissions);
  return {
    state: "decided",
    summary: { ...summary, isUndone: await isUndone(centre.etcd, decided, centre) },
    mayUndo: unwritable(summary.keys, permissions).length < summary.keys.length,
  };
}

export async function showRequest(centre: Centre, asked: Releasing): Promise<ShownRequest> {
  const { id } = asked;
  const { permissions } = await centre.identify();
  if (mayHideKeys(requestKeyOf(id), permissions) && !mayHideKeys(decisionKeyOf(id), permissions)) {
    const closed = await showClosed(centre, id);
    if (closed.state === "decided") return closed;
  }
  const request = await readOpen(centre, id);
  if (request === undefined) return showClosed(centre, id);
  return {
    state: "open",
    approval: await planApprovalOf(centre, request, asked),
    digest: digestOf(request),
    refusals: refusalsOf(request, permissions),
    reason: "reason" in request.request ? request.request.reason : "",
  };
}
