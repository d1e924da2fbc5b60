// Interprets the response with which a server refuses or cancels a watcher.
import { errorByMessage, errors } from "./catalog.ts";
import { Code, codeName } from "./code.ts";
import { EtcdError } from "./etcd-error.ts";

/**
 * True if a member has cancelled a running watcher that its user may no longer have. The response looks
 * like a compaction's, but has another reason. Go's proxy drops that reason.
 */
export function isRevocation(response: {
  readonly compactRevision: number;
  readonly cancelReason: string;
}): boolean {
  const { compactRevision, cancelReason } = response;
  if (compactRevision === 0 || cancelReason === "") return false;
  return !cancelReason.includes(errors.compacted().message);
}

/**
 * A member formats a cancel reason as Go prints a status: `rpc error: code = PermissionDenied desc = …`.
 * Go's proxy sends only the description.
 */
export function errorOfStatusText(reason: string): EtcdError {
  const [, name, text = reason] = /^rpc error: code = (\w+) desc = (.*)$/s.exec(reason) ?? [];
  const named = Object.values(Code).find((known) => codeName(known) === name);
  return new EtcdError(named ?? errorByMessage(text)?.code ?? Code.Unknown, text);
}

/** No cluster reaches this revision, and the next one is still a safe integer in JavaScript. */
const unreachableRevision = 2 ** 52;

/**
 * Returns the header revision of the response that revokes a watcher. It is 0, as for a compaction,
 * unless the watcher has both options that Go's proxy always sets. That proxy keeps the clients of a
 * revoked watcher together, and adds every new client that starts after this revision to them, where
 * it would never get an event.
 */
export const revocationRevision = (options: {
  readonly prevKv: boolean;
  readonly progressNotify: boolean;
}): number => (options.prevKv && options.progressNotify ? unreachableRevision : 0);
