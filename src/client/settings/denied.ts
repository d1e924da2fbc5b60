import { OperationError } from "../../base/index.ts";
import { isPermissionDenied } from "./client.ts";

/** Returns an error handler that adds what was denied, such as "read prod/". `action` must be safe to print. */
export const explainDenied =
  (action: string) =>
  (cause: unknown): never => {
    if (!isPermissionDenied(cause)) throw cause;
    throw new OperationError(`${cause.message}: your roles do not allow you to ${action}`, {
      cause,
    });
  };
