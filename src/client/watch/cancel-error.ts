// The error of a watch that the server has refused or canceled.
import { Code, codeName, errorByMessage, errors } from "../../core/errors/index.ts";
import type { WatchResponse } from "../../core/proto/codecs/index.ts";
import { CallError, methods } from "../wire/index.ts";

/**
 * Converts a cancel response to an error. A member formats the reason as Go prints a status:
 * `rpc error: code = PermissionDenied desc = …`. Go's proxy sends only the description.
 */
export function cancelError({ compactRevision, cancelReason }: WatchResponse): CallError {
  const { path } = methods.watch;
  if (compactRevision > 0) {
    const { code, message } = errors.compacted();
    return new CallError(code, message, { path, compactRevision });
  }
  const [, name, text = cancelReason] =
    /^rpc error: code = (\w+) desc = (.*)$/s.exec(cancelReason) ?? [];
  const named = Object.values(Code).find((known) => codeName(known) === name);
  return new CallError(named ?? errorByMessage(text)?.code ?? Code.Unknown, text, { path });
}
