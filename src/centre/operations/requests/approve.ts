// Approves a request: writes its values and the decision in one transaction.
import { readCanaries } from "../../canaries/index.ts";
import { planApproval, type RequestReview } from "../../requests/index.ts";
import type { Finding } from "../../review/index.ts";
import { commit } from "../../writes/index.ts";
import { approvalFindings, recordOfApproval } from "../apply/approval.ts";
import { type Centre, statementOf } from "../centre.ts";
import { canaryEndingOf, canaryFindings, outcomeOf, recordVerdicts } from "./canary-verdicts.ts";
import { planRelease, type Releasing, type RequestPlan } from "./release.ts";
import { readReviewed } from "./stored.ts";

const isOfCanary = ({ kind }: Finding): boolean => kind === "failed-canary";

export async function planApprovalOf(
  centre: Centre,
  request: RequestReview,
  asked: Releasing,
): Promise<RequestPlan> {
  const knowledge = await centre.knowledge();
  const { etcd, known, permissions, signal } = knowledge;
  const { applications } = known;
  const canaries = await readCanaries(etcd, request, { applications, permissions, signal });
  return planRelease(centre, request, asked, {
    verb: "approve",
    findings: [
      ...(await canaryFindings(centre, request, canaries)),
      ...approvalFindings(knowledge, request),
    ],
    async write(overridden, { snapshot, records }) {
      const overrides = overridden.some((each) => !isOfCanary(each));
      const approval = planApproval(request, {
        ...(await statementOf(centre, { reason: asked.reason, overrides })),
        ...(overridden.some(isOfCanary) && { overridesCanary: true }),
        canary: canaryEndingOf(request, canaries),
      });
      await recordVerdicts(centre, canaries.runs, outcomeOf);
      const recorded = await recordOfApproval(knowledge, request, snapshot);
      const all = recorded?.write ? [...records, recorded.write] : records;
      const revision = await commit(etcd, { ...approval, records: all });
      if (recorded?.writeAfter !== undefined)
        await commit(etcd, { writes: [], records: [recorded.writeAfter(revision)] });
      return revision;
    },
  });
}

export const approveRequest = async (centre: Centre, asked: Releasing): Promise<RequestPlan> =>
  planApprovalOf(centre, await readReviewed(centre, asked, { isRelease: true }), asked);
