// What a review knows before it sees the change. All of it is read with the user's own login.
import type { Etcd } from "../../client/index.ts";
import type { KnownApplications } from "../applications/index.ts";
import type { Permissions } from "../permissions/index.ts";
import type { Secrets } from "../secrets/index.ts";

export interface ReviewContext {
  readonly etcd: Etcd;
  readonly known: KnownApplications;
  readonly secrets: Secrets;
  readonly permissions: Permissions;
  readonly signal?: AbortSignal | undefined;
}
