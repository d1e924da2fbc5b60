import { PiecedWriter } from "../../core/mvcc/index.ts";
import type { ServerCall } from "../../io/grpc/index.ts";
import type { RpcContext } from "./context.ts";
import { replyWhenMade } from "./large-answer.ts";

/** Bytes of a list encoded in one turn. */
const turnBytes = 256 * 1024;
const turnSteps = 4;

/**
 * Answers with a message that is made step by step: each gives some of the fields behind the header. What
 * a step throws is the answer.
 */
export function replyInSteps(
  context: RpcContext,
  call: ServerCall,
  steps: Iterator<Uint8Array, void>,
  revision = context.server.store.currentRevision,
): void {
  const body = new PiecedWriter();
  replyWhenMade(context, call, { revision, body, close: () => {} }, () => {
    const end = body.length + turnBytes;
    for (let left = turnSteps; left > 0 && body.length < end; left--) {
      const { value } = steps.next();
      if (value === undefined) return true;
      body.room(value.length).bytes(value, 0, value.length);
    }
    return false;
  });
}
