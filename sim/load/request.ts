// The requests that simulated clients make.
import type {
  AuthenticateRequest,
  CompactionRequest,
  DeleteRangeRequest,
  LeaseGrantRequest,
  LeaseKeepAliveRequest,
  LeaseRevokeRequest,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from "../../src/core/proto/index.ts";
import type { AuthMethod, PlannedAuth } from "../plan.ts";

export type Request =
  | { readonly kind: "put"; readonly value: PutRequest }
  | { readonly kind: "range"; readonly value: RangeRequest }
  | { readonly kind: "delete"; readonly value: DeleteRangeRequest }
  | { readonly kind: "txn"; readonly value: TxnRequest }
  | { readonly kind: "compact"; readonly value: CompactionRequest }
  | { readonly kind: "grant"; readonly value: LeaseGrantRequest }
  | { readonly kind: "revoke"; readonly value: LeaseRevokeRequest }
  | { readonly kind: "renew"; readonly value: LeaseKeepAliveRequest }
  | { readonly kind: "auth"; readonly method: AuthMethod; readonly value: PlannedAuth }
  | { readonly kind: "login"; readonly value: AuthenticateRequest };
