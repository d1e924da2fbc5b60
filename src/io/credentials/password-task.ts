// The messages to and from a bcrypt thread.

export type PasswordTask =
  | { readonly id: number; readonly kind: "hash"; readonly password: string }
  | {
      readonly id: number;
      readonly kind: "verify";
      readonly password: string;
      /** Undefined if the user is unknown or has no password. */
      readonly hash: Uint8Array | undefined;
    };

export type PasswordAnswer =
  | { readonly id: number; readonly hash: Uint8Array }
  | { readonly id: number; readonly matches: boolean }
  | { readonly id: number; readonly failure: Error };

/**
 * A well-formed hash with a salt and checksum of zeros, which matches no known password. Comparing with
 * it takes as long as with a real hash.
 */
export const decoyHash = (cost: number): string =>
  `$2a$${String(cost).padStart(2, "0")}$${".".repeat(53)}`;
