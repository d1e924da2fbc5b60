// The interfaces that the auth store depends on.
import type { EtcdError } from "../errors/index.ts";

/** The caller's identity, and the auth revision at which it was established. */
export interface AuthInfo {
  readonly username: string;
  /** Revision of the auth store; 0 if no user was identified. */
  readonly revision: number;
}

export type AuthBucket = "auth" | "authRoles" | "authUsers";

/** The three buckets of etcd's schema (server/storage/schema/auth.go). */
export interface AuthBackend {
  get(bucket: AuthBucket, key: Uint8Array): Uint8Array | undefined;
  visit(
    bucket: AuthBucket,
    from: Uint8Array,
    to: Uint8Array | undefined,
    visit: (key: Uint8Array, value: Uint8Array) => boolean,
  ): void;
  put(bucket: AuthBucket, key: Uint8Array, value: Uint8Array): void;
  delete(bucket: AuthBucket, key: Uint8Array): void;
}

/** Issues and verifies tokens. Its state is not replicated, so members may differ. */
export interface TokenProvider {
  /** The reason why this provider cannot issue tokens, or undefined if it can. */
  readonly refusal: EtcdError | undefined;
  /** Whether the proposer must supply a random token prefix. */
  readonly wantsPrefix: boolean;
  enable(): void;
  /** Forgets every token. */
  disable(): void;
  invalidateUser(username: string): void;
  /**
   * Assigns an Authenticate entry's token. The returned function is called only on the member where a
   * client waits. `revision` is the auth store's, `index` the last entry applied before this one.
   */
  assign(username: string, revision: number, prefix: string, index: number): () => string;
  /** Returns the token's owner, or undefined if the token is unknown, invalid or expired. */
  infoOf(token: string, revision: number): AuthInfo | undefined;
}

/** The log of auth events, with etcd's lines and fields. */
export interface AuthLog {
  info(message: string, fields?: Readonly<Record<string, unknown>>): void;
  warn(message: string, fields?: Readonly<Record<string, unknown>>): void;
  error(message: string, fields?: Readonly<Record<string, unknown>>): void;
}
