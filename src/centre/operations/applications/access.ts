// Gives and takes away the roles of an application. Only root may.
import { escapeForTerminal } from "../../../base/index.ts";
import {
  accessStepText,
  type Membership,
  type MembershipPlan,
  planMembership,
  planRoleUpdate,
  readAccessOverview,
  runAccessStep,
} from "../../access/index.ts";
import type { Place } from "../../applications/index.ts";
import { readUnlistedSecrets, type UnlistedSecrets } from "../../secrets/index.ts";
import { commit } from "../../writes/index.ts";
import type { Centre } from "../centre.ts";
import { type Plan, planOf } from "../plan.ts";

const listStepText = ({ application, environment }: Place): string =>
  escapeForTerminal(
    `list the names of the stored secrets of ${application.name} in ${environment.name}`,
  );

/** Roles have no history, so these plans have no revision. Their fingerprints cover their steps. */
const planOfSteps = (
  centre: Centre,
  { steps, notes }: MembershipPlan,
  unlisted: readonly UnlistedSecrets[] = [],
): Promise<Plan> =>
  planOf(centre, {
    revision: 0,
    steps: [...unlisted.map(listStepText), ...steps.map(accessStepText)],
    findings: notes.map((text) => ({ kind: "access", blocks: false, text })),
    async write() {
      for (const { write } of unlisted) await commit(centre.etcd, { writes: [], records: [write] });
      for (const step of steps) await runAccessStep(centre.etcd, step);
      return { kind: "unchanged" };
    },
  });

export const changeMembership = async (centre: Centre, membership: Membership): Promise<Plan> =>
  planOfSteps(centre, await planMembership(centre.etcd, membership));

/**
 * Makes the roles of one application, or of all, match the definitions, and lists the stored secrets.
 * Each finding is a role that cannot follow.
 */
export async function updateRoles(centre: Centre, name: string | undefined): Promise<Plan> {
  const roles = await planRoleUpdate(centre.etcd, name);
  const { applications } = (await centre.knowledge()).known;
  const chosen = applications.filter((each) => name === undefined || each.name === name);
  return planOfSteps(centre, roles, await readUnlistedSecrets(centre.etcd, chosen));
}

export const readAccess = ({ etcd }: Centre, name: string): ReturnType<typeof readAccessOverview> =>
  readAccessOverview(etcd, name);
