// Observes calls and lease expiries, and writes one line for each when it has finished.
import { concatBytes, emptyBytes, type Id64, ownBytes } from "../../../base/index.ts";
import { Code, EtcdError, errors } from "../../../core/errors/index.ts";
import { AlarmType, decodeCompactionResponse, MalformedError } from "../../../core/proto/index.ts";
import { type MethodHandler, type ServerCall, type Status } from "../../../io/grpc/index.ts";
import { type EtcdMember, fullDiskRefusal, type Settled } from "../../member/index.ts";
import { currentUser } from "../../rpc/index.ts";
import type { AuditFile } from "./audit-file.ts";
import { auditedMethods, type Describe, type Description } from "./audited-methods.ts";
import { type Fields, leaseFields } from "./changes.ts";

/** A request that ends with one of these may still be applied. */
const undecided: ReadonlySet<number> = new Set([
  Code.Canceled,
  Code.DeadlineExceeded,
  Code.Unavailable,
]);

export class AuditLog {
  readonly #member: EtcdMember;
  readonly #file: AuditFile;

  constructor(member: EtcdMember, file: AuditFile) {
    this.#member = member;
    this.#file = file;
  }

  /** Wraps a method's handler so that each call is logged. Read-only methods are not wrapped. */
  wrap(path: string, handler: MethodHandler): MethodHandler {
    const method = path.slice(path.lastIndexOf("/") + 1);
    const describe = auditedMethods[method];
    if (describe === undefined) return handler;
    if (handler.kind === "stream") {
      return {
        ...handler,
        open: (call) => {
          this.#observe(call, method, describe(emptyBytes, this.#member.lessor));
          return handler.open(call);
        },
      };
    }
    return {
      kind: "unary",
      handle: (call, request) => {
        const description = this.#describe(describe, request);
        if (description !== undefined) this.#observe(call, method, description, keepAnswer(call));
        handler.handle(call, request);
      },
    };
  }

  /** Call this before the leader revokes an expired lease. Pass the outcome to the returned function. */
  expiring(id: Id64): (outcome: Settled) => void {
    const { lessor, options } = this.#member;
    const fields = { member: options.name, method: "LeaseExpire", ...leaseFields(lessor, id) };
    return (outcome) => {
      const result =
        outcome instanceof EtcdError
          ? failure(outcome)
          : { result: "ok", revision: outcome.revision };
      this.#file.append({ ...fields, ...result });
    };
  }

  #describe(describe: Describe, request: Uint8Array): Description {
    try {
      return describe(ownBytes(request), this.#member.lessor);
    } catch (error) {
      // The handler refuses it, and that is recorded.
      if (error instanceof MalformedError) return {};
      throw error;
    }
  }

  #observe(
    call: ServerCall,
    method: string,
    description: Description,
    kept: KeptAnswer = {},
  ): void {
    const member = this.#member;
    const { address: from, commonName: certificate } = call.peer;
    // Look up the user now, because a password change invalidates the token that it was made with.
    const userBefore = currentUser({ member }, call);
    const wasFull = member.alarms.isRaised(AlarmType.NOSPACE);
    call.onEnd((status) => {
      const { answer } = kept;
      const user = userBefore ?? currentUser({ member }, call);
      try {
        const fields = typeof description === "function" ? description(answer) : description;
        const isDone = answer !== undefined || status.code === Code.OK;
        const result = isDone ? success(answer) : failure(status, wasFull);
        this.#file.append({
          member: member.options.name,
          user,
          certificate,
          from,
          method,
          ...fields,
          ...result,
        });
      } catch (error) {
        // This runs inside the member's turn, where an exception would stop the member.
        this.#file.drop(1, error);
      }
    });
  }
}

/**
 * Every response begins with its header, so decoding it as a CompactionResponse reads just that.
 */
const success = (answer: Uint8Array | undefined): Fields => ({
  result: "ok",
  revision: (answer && decodeCompactionResponse(answer).header?.revision) || undefined,
});

function failure(status: Status, wasFull = false): Fields {
  const { code, message } = status;
  // etcd applies the write that exceeds the quota, and still responds with NOSPACE.
  const crossedQuota =
    !wasFull && status !== fullDiskRefusal && message === errors.noSpace().message;
  const isOpen = undecided.has(code) || crossedQuota;
  return { result: isOpen ? "unknown" : "refused", error: message.slice(0, 1024) };
}

interface KeptAnswer {
  answer?: Uint8Array;
}

/** Enough for `leadingFields`. They may come in several parts. */
const leadingBytesMax = 160;

/** A complete response can be borrowed, because the call ends within `reply`. */
function keepAnswer(call: ServerCall): KeptAnswer {
  const kept: KeptAnswer = {};
  const reply = call.reply.bind(call);
  call.reply = (message) => {
    kept.answer = message;
    reply(message);
  };
  const sendPart = call.sendPart?.bind(call);
  if (sendPart === undefined) return kept;
  let start: Uint8Array = emptyBytes;
  call.sendPart = (part, total) => {
    if (start.length < leadingBytesMax) {
      start = concatBytes([start, part.subarray(0, leadingBytesMax)]);
      kept.answer = leadingFields(start);
    }
    return sendPart(part, total);
  };
  return kept;
}

/**
 * The leading fields of a long response: the header, which is under 128 bytes, and field 2 if it is
 * `succeeded` or `deleted`.
 */
function leadingFields(part: Uint8Array): Uint8Array {
  const secondVarintTag = 0x10;
  let end = 2 + part[1]!;
  if (part[end] === secondVarintTag)
    end = 1 + part.findIndex((byte, at) => at > end && byte < 0x80);
  return part.subarray(0, end);
}
