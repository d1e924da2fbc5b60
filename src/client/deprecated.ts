// Earlier names of exported types.
import type { Permission } from "./admin/auth.ts";
import type { LockOptions } from "./recipes/claim-queue.ts";
import type { CallOptions } from "./options.ts";

/** @deprecated Use {@link Permission}. */
export type Granted = Permission;

/** @deprecated Use {@link CallOptions}. */
export type Limits = CallOptions;

/** @deprecated Use {@link LockOptions}. */
export type LineOptions = LockOptions;
