// A member's interfaces for tokens and passwords. Hashing or verifying a password takes 0.1 s, so
// the host does it off the main thread.
import { noTokens, type TokenProvider } from "../../core/auth/index.ts";
import { errors } from "../../core/errors/index.ts";

/** Called once, possibly before the call returns. */
export type PasswordDone<Result> = (result: Result | Error) => void;

export interface Passwords {
  /** How many passwords it hashes or verifies at the same time. Default: 1. */
  readonly threads?: number;
  /** Computes a bcrypt hash in Go's format, which starts with `$2a$`. */
  hash(password: string, done: PasswordDone<Uint8Array>): void;
  /** Checks a password against a hash. Without a hash, it takes just as long and reports false. */
  verify(password: string, hash: Uint8Array | undefined, done: PasswordDone<boolean>): void;
}

export interface Credentials {
  readonly tokens: TokenProvider;
  readonly passwords: Passwords;
  /** Identifies a token in logs, by twelve characters of its SHA-256. */
  fingerprint(token: string): string;
}

/** For members in tests and simulations that nobody logs in to. */
export const noCredentials: Credentials = {
  tokens: noTokens,
  passwords: {
    hash: (_password, done) => done(errors.requestTooManyRequests()),
    verify: (_password, _hash, done) => done(errors.requestTooManyRequests()),
  },
  fingerprint: () => "",
};
