// Guards that distinguish errors. All errors have the same class.
import { errors } from "../core/errors/index.ts";
import { CallError } from "./wire/index.ts";

const says =
  (...messages: readonly string[]) =>
  (error: unknown): error is CallError =>
    error instanceof CallError && messages.includes(error.message);

/** The requested revision was compacted. For a watch, `compactRevision` is the oldest one left. */
export const isCompacted = says(errors.compacted().message);
export const isLeaseNotFound = says(errors.leaseNotFound().message);
export const isPermissionDenied = says(errors.permissionDenied().message);
