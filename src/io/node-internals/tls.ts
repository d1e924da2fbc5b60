// What a TLS server needs from node:tls, and gets from no public interface.
import type { Socket } from "node:net";
import type { Server, TLSSocket } from "node:tls";
import { usesNodeInternals } from "./switch.ts";

/** The accepted socket under a TLS socket, or undefined while the internals are off. */
export const rawSocketOf = (socket: TLSSocket): Socket | undefined =>
  usesNodeInternals() ? ((socket as { _parent?: Socket | null })._parent ?? undefined) : undefined;

/** A server's context, as node:tls keeps it. */
interface ContextHolder {
  readonly _sharedCreds?: { readonly context?: { setAllowPartialTrustChain?(): void } };
}

/**
 * Treats every certificate of the pool as a trust anchor, as Go does. node:tls has
 * `allowPartialTrustChain` for contexts, but its server does not pass the option on.
 *
 * This alone is tried while the internals are off. Otherwise an upgrade of Node would lock out all
 * clients of a cluster whose CA file holds only an intermediate.
 */
export function trustIntermediates(server: Server): void {
  (server as ContextHolder)._sharedCreds?.context?.setAllowPartialTrustChain?.();
}
