// quorate request approve, reject and withdraw. A job that runs again finds its own decision, and succeeds.
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { isJson, jsonLine, suggestedCommand } from "../../../terminal/printing/index.ts";
import {
  approveRequest,
  type Centre,
  deliveryQuestionOf,
  type Plan,
  rejectRequest,
  type RequestSummary,
  withdrawRequest,
} from "../../operations/index.ts";
import { choicesOf, printFindings } from "../keys/review.ts";
import {
  checkRefusal,
  earlierDecision,
  namedRequest,
  release,
  requestCommand,
  revisionOf,
} from "./stored-request.ts";
import { checkDelivery, checkWaitFlags, waitForDelivery } from "./wait.ts";

function printDecision(call: Call, state: string, revision: number, fields: object = {}): void {
  if (isJson(call)) call.out(jsonLine({ request: call.arguments[0], state, revision, ...fields }));
}

async function approveNow(call: Call, centre: Centre): Promise<RequestSummary> {
  const choices = choicesOf(call);
  const plan = await approveRequest(centre, { ...choices, ...namedRequest(call) });
  const revision = await release(call, {
    plan,
    verb: "approved",
    replan: (named) => approveRequest(centre.renewed(), { ...choices, ...named }),
  });
  const undo = suggestedCommand(call, ["quorate", "undo", String(revision)], {
    flags: ["--readable"],
  });
  call.err(`approved in revision ${revision}; to undo this, run: ${undo}\n`);
  return { ...plan.summary, revision };
}

export const approve = requestCommand(async (call, centre) => {
  checkWaitFlags(call);
  const approved =
    (await earlierDecision(call, centre, "applied")) ?? (await approveNow(call, centre));
  const revision = approved.revision!;
  const question = await deliveryQuestionOf(centre, approved, revision);
  const delivery = await waitForDelivery({ ...call, centre }, question);
  printDecision(call, "applied", revision, { delivery });
  checkDelivery(call, delivery);
});

async function close(call: Call, plan: Plan, state: "rejected" | "withdrawn"): Promise<void> {
  checkRefusal(plan);
  printFindings(call, plan.findings);
  printDecision(call, state, revisionOf(await plan.run()));
  call.err(`${state}\n`);
}

export const reject = requestCommand(async (call, centre) => {
  const reason = call.flags.string("reason");
  if (reason.trim() === "") throw new ExitError(128, "a rejection requires a --reason");
  const earlier = await earlierDecision(call, centre, "rejected");
  if (earlier !== undefined) return printDecision(call, "rejected", earlier.revision!);
  return close(call, await rejectRequest(centre, { ...namedRequest(call), reason }), "rejected");
});

export const withdraw = requestCommand(async (call, centre) =>
  close(call, await withdrawRequest(centre, namedRequest(call)), "withdrawn"),
);
