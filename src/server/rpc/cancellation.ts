// Tells a proposal that the client of its call has left.
import { type CancelReason, type ServerCall, whenCancelled } from "../../io/grpc/index.ts";
import type { Opened, Proposal } from "../member/index.ts";
import type { ServerContext } from "./context.ts";

/**
 * A program may send its last write and exit, so a closed connection does not withdraw a write while the
 * member has a leader. Without one it does, because a JSON client can give up only by closing its connection.
 */
export function cancelProposal(
  { member }: ServerContext,
  call: ServerCall,
  proposal: Proposal,
  reason: CancelReason,
): void {
  if (reason === "connection" && !member.loop.lacksLeader)
    proposal.cancel(call.deadlineMs ?? Infinity);
  else proposal.cancel();
}

/** Ties the proposal that a call will open to that call. The client may leave before it is opened. */
export function cancelledWith(context: ServerContext, call: ServerCall): Opened {
  let proposal: Proposal | undefined;
  let reason: CancelReason | undefined;
  const cancel = (): void => {
    if (proposal !== undefined && reason !== undefined)
      cancelProposal(context, call, proposal, reason);
  };
  whenCancelled(call, (given) => {
    reason = given;
    cancel();
  });
  return (opened) => {
    proposal = opened;
    cancel();
  };
}
