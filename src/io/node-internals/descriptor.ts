import { usesNodeInternals } from "./switch.ts";

/** The descriptor of a socket or a server. Negative if it has none, as on Windows, or if the internals are off. */
export function descriptorOf(owner: object): number {
  if (!usesNodeInternals()) return -1;
  return (owner as { _handle?: { fd?: number } | null })._handle?.fd ?? -1;
}
