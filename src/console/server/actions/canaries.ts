// Starting and stopping the canary of a change request.
import * as v from "valibot";
import { equalBytes } from "../../../base/index.ts";
import {
  canaryOf,
  planStart,
  planStop,
  readPointer,
} from "../../../configuration/canaries/index.ts";
import { commit, type Permissions } from "../../../configuration/history/index.ts";
import { missingGrants, type Review } from "../../../configuration/requests/index.ts";
import { targetOf, whyNotGroup } from "../../../settings/index.ts";
import { escapeBytes } from "../../../values/index.ts";
import { arg, checked, type Parsed } from "../arguments.ts";
import type { Context } from "../context.ts";
import { permissionsOf } from "../permissions.ts";
import type { Plan } from "./plan.ts";
import { statementOf } from "./reason.ts";
import { releasePreview, requestShape, reviewed } from "./requests.ts";

const groupShape = v.object({
  group: arg.text,
  /** The revision of the group's pointer that the page shows, or 0 if it shows none. */
  replaces: arg.number,
});
export type GroupArguments = Parsed<typeof groupShape>;

/** Returns the group's pointer. A dialog never moves on to a canary that its page did not show. */
async function shownPointer({ etcd, signal }: Context, { group, replaces }: GroupArguments) {
  const stored = await readPointer(etcd, group, { signal });
  if ((stored?.startedAt ?? 0) === replaces) return stored;
  throw new Error(
    `Nothing was written, because somebody has started or stopped a canary on ${group} meanwhile. Close this dialog, and look again.`,
  );
}

/** Checks the group's name, and says why the user may not write its pointer. */
function whyForbidden(
  verb: "start" | "stop",
  group: string,
  permissions: Permissions | undefined,
): string | undefined {
  const problem = whyNotGroup(group, "A canary");
  if (problem !== undefined) throw new Error(`${problem}.`);
  const missing = missingGrants({ runCanary: group }, new Uint8Array(), permissions);
  return missing && `To ${verb} a canary on this group, you need ${missing}.`;
}

/** Names the canary of another request that the start would end. */
async function replacedText(
  context: Context,
  args: GroupArguments,
  { review, permissions }: { review: Review; permissions: Permissions | undefined },
): Promise<string | undefined> {
  const stored = await shownPointer(context, args);
  if (stored === undefined) return undefined;
  const other = await canaryOf(context.etcd, stored, { permissions, signal: context.signal });
  if (other === "leftover") return undefined;
  if (other === "unknown") return `The group ${args.group} may have a canary that you cannot see.`;
  if (equalBytes(other.pointer.id, review.id)) return undefined;
  return `The group ${args.group} has the canary of the request ${escapeBytes(other.pointer.id)}.`;
}

const startShape = v.object({
  ...requestShape.entries,
  ...groupShape.entries,
  endsOther: arg.flag,
});

async function startCanary(context: Context, args: Parsed<typeof startShape>): Promise<Plan> {
  const { review, forbidden } = await reviewed(context, args);
  const permissions = await permissionsOf(context);
  const toStart = whyForbidden("start", args.group, permissions);
  const replaced = toStart ? undefined : await replacedText(context, args, { review, permissions });
  const { checkShown, ...preview } = await releasePreview(context, review, args, "start a canary");
  const mustAsk = replaced !== undefined && args.endsOther !== true;
  const label = "End that canary, and start this one";
  return {
    ...preview,
    isRequest: true,
    forbidden: [forbidden.approve, toStart].join(" ").trim() || undefined,
    isRefused: preview.isRefused || mustAsk,
    options: replaced === undefined ? [] : [{ name: "endsOther", label, warning: replaced }],
    prompt:
      `The machines of the group ${args.group} get these values now. No key in ${escapeBytes(targetOf(review.id)) || "the cluster"} ` +
      "is written until somebody approves the request.",
    async *run() {
      checkShown();
      if (mustAsk) throw new Error(`Nothing was written. ${replaced}`);
      const start = planStart(review, args, await statementOf(context));
      yield { revision: await commit(context.etcd, start) };
    },
  };
}

async function stopCanary(context: Context, args: GroupArguments): Promise<Plan> {
  const forbidden = whyForbidden("stop", args.group, await permissionsOf(context));
  if (forbidden === undefined) await shownPointer(context, args);
  return {
    forbidden,
    prompt: `The machines of the group ${args.group} go back to the stored values. The request stays open.`,
    run: () => commit(context.etcd, planStop(args)),
  };
}

export const canaryActions = {
  startCanary: checked(startShape, startCanary),
  stopCanary: checked(groupShape, stopCanary),
};
