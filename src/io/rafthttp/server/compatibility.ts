// Checks a request's cluster id and versions (checkClusterCompatibilityFromHeader in http.go).
import { minClusterVersion } from "../../../release/index.ts";
import type { PeerRequest } from "../../http/index.ts";
import type { TransportContext } from "../ports.ts";
import { clusterMismatchText, incompatibleText } from "../requests.ts";
import { incompatibility, parsePeerVersion } from "../version.ts";

/**
 * Returns the text of the 412 response if the request is incompatible, and otherwise undefined. A
 * version on which Go's parser would panic is treated as incompatible.
 */
export function refusalOf(context: TransportContext, request: PeerRequest): string | undefined {
  const { options } = context;
  const name = request.header("X-Server-From");
  const server = request.header("X-Server-Version");
  const minCluster = request.header("X-Min-Cluster-Version");
  const fields = {
    "local-member-id": context.localHex,
    "local-member-cluster-id": context.clusterHex,
    "local-member-server-version": options.serverVersion,
    "local-member-server-minimum-cluster-version": minClusterVersion,
    "remote-peer-server-name": name,
    "remote-peer-server-version": server,
    "remote-peer-server-minimum-cluster-version": minCluster,
  };
  const error = incompatibility(
    name,
    { server: parsePeerVersion(server), minCluster: parsePeerVersion(minCluster) },
    {
      server: parsePeerVersion(options.serverVersion),
      minCluster: parsePeerVersion(minClusterVersion),
    },
  );
  if (error !== undefined) {
    options.log.warn("failed version compatibility check", { ...fields, error });
    return incompatibleText;
  }
  const clusterId = request.header("X-Etcd-Cluster-ID");
  if (clusterId !== context.clusterHex) {
    const words = "request cluster ID mismatch";
    options.log.warn(words, { ...fields, "remote-peer-cluster-id": clusterId });
    return clusterMismatchText;
  }
  return undefined;
}
