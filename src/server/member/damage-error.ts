// Damage that shows only when a member's files are compared with each other, or with its peers.

/**
 * "content" means that all checksums are valid, but the keys differ from those of the other
 * members.
 */
export type DamagedPart = "log" | "database" | "content";

export class DamageError extends Error {
  readonly part: DamagedPart;

  constructor(part: DamagedPart, message: string) {
    super(message);
    this.part = part;
  }
}
