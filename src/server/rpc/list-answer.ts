import { PiecedWriter } from "../../core/mvcc/index.ts";
import type { ServerCall } from "../../io/grpc/index.ts";
import type { Permit } from "./admission.ts";
import { fail, type RpcContext } from "./context.ts";
import { replyLarge, replyWhenMade } from "./large-answer.ts";

/** Bytes of a list encoded in one turn. */
const turnBytes = 256 * 1024;
const turnSteps = 4;

/** A list of more items is admitted before any of it is made. */
const shortItemsMax = 1024;

/** Calls `begin` now for a short list, and at its turn for a long one. `begin` must release the permit. */
export function whenListable(
  context: RpcContext,
  call: ServerCall,
  size: { readonly items: number; readonly itemBytes: number },
  begin: (permit?: Permit) => void,
): void {
  if (size.items <= shortItemsMax) return begin();
  context.admission.admit(call, { kind: "read", bytes: size.items * size.itemBytes }, begin);
}

/**
 * Answers with a message that is built in steps. Each step yields some fields after the header. If a
 * step throws, the error is the answer.
 */
export function replyInSteps(
  context: RpcContext,
  call: ServerCall,
  steps: Iterator<Uint8Array, void>,
  {
    revision = context.server.store.currentRevision,
    permit,
  }: { revision?: number; permit?: Permit | undefined } = {},
): void {
  const body = new PiecedWriter();
  const answer = { revision, body, close: () => {} };
  const step = (): boolean => {
    const end = body.length + turnBytes;
    for (let left = turnSteps; left > 0 && body.length < end; left--) {
      const { value } = steps.next();
      if (value === undefined) return true;
      body.writerFor(value.length).bytes(value, 0, value.length);
    }
    return false;
  };
  const resume = (admitted: Permit): void =>
    context.pace.resume(
      () => replyWhenMade(context, call, { ...answer, permit: admitted }, step),
      call,
    );
  if (permit !== undefined) return resume(permit);
  try {
    if (step()) return replyLarge(context, call, answer);
  } catch (error) {
    return fail(context, call, error);
  }
  context.admission.admit(call, { kind: "read", bytes: 0 }, resume);
}
