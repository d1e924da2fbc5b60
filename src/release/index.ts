// release: the etcd versions that Quorate reports and supports, and how the older ones differ.
export { mixedRiskOf } from "./apply-differences.ts";
export { clientChangesSince } from "./client-changes.ts";

/** The etcd release whose behaviour this is. */
export const etcdVersion = "3.7.5";
/** What etcd calls the version of its API. */
export const apiVersion = "3.7";
/** The oldest cluster version that a member works in. */
export const minClusterVersion = "3.0.0";
/** A request to cancel a downgrade with this text as its version ends a hold of the cluster version. */
export const endOfHold = "quorate-migrate-confirm";
