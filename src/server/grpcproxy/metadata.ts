// The request metadata that the proxy passes on, and what it says about the caller.
import type { ServerCall } from "../../io/grpc/index.ts";
import type { CallRequest } from "../../io/grpc-client/index.ts";

export type Metadata = NonNullable<CallRequest["metadata"]>;

const forwardedNames = ["token", "authorization", "hasleader", "client-api-version"];

export function metadataOf(call: ServerCall): Metadata {
  const metadata: Record<string, string[]> = {};
  for (const name of forwardedNames) {
    const values = call.metadata.getAll(name);
    if (values.length > 0) metadata[name] = [...values];
  }
  return metadata;
}

/**
 * Returns a string that is equal for two calls only if they run as the same user. Empty without a token.
 */
export function credentialsOf({ token, authorization }: Metadata = {}): string {
  return token === undefined && authorization === undefined
    ? ""
    : JSON.stringify([token, authorization]);
}

/** Equal for two calls only if a member treats them alike when it has no leader. */
export const leaderRequirementOf = ({ hasleader }: Metadata): string =>
  JSON.stringify(hasleader ?? []);
