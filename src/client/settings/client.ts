// What the files that the commands share with the client may use of the client. They cannot import its index,
// which would be a cycle. In the commands' bundle, the build replaces this file with the client's own
// bundle, so that there is only one class of errors. Every value here must therefore be a public one, or be
// listed in tools/package/client-script.mjs.
import type { Cluster } from "../admin/cluster.ts";
import type { Leases } from "../admin/leases.ts";
import type { Kv } from "../kv.ts";

export { decodeKeyValue } from "../../core/proto/codecs/index.ts";
export { when } from "../conditions.ts";
export { isCompacted, isLeaseNotFound, isPermissionDenied } from "../error.ts";
export { op } from "../operations.ts";
export { CallError as EtcdError } from "../wire/index.ts";

/** The calls that a status and a canary need. They must not be limited to a namespace. */
export type ReportClient = Kv & { readonly leases: Leases; readonly cluster: Pick<Cluster, "id"> };
