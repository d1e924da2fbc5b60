// Credentials for a simulated member: etcd's simple tokens, and a fake password hash that only adds
// a prefix. Hashing and comparing are asynchronous, as with bcrypt.
import { bytesFromLatin1, equalBytes, type RandomSource } from "../../src/base/index.ts";
import { SimpleTokens } from "../../src/core/auth/index.ts";
import type { Clock } from "../../src/io/host/index.ts";
import type { Credentials } from "../../src/server/member/index.ts";

export const hashedPassword = (password: string): Uint8Array =>
  bytesFromLatin1(`hashed ${password}`);

const hashMsMax = 60;

/** `withCaller` wraps a callback so that its proposals are attributed to the current caller. */
export function simCredentials(parts: {
  readonly clock: Clock;
  readonly random: RandomSource;
  readonly tokenTtlMs: number;
  readonly withCaller: (run: () => void) => () => void;
}): Credentials {
  const { clock, random, tokenTtlMs: ttlMs, withCaller } = parts;
  const later = (run: () => void): void => {
    clock.after(1 + random.below(hashMsMax), withCaller(run));
  };
  return {
    tokens: new SimpleTokens({ ttlMs, nowMs: () => clock.nowMs() }),
    passwords: {
      hash: (password, done) => later(() => done(hashedPassword(password))),
      verify: (password, hash, done) => {
        const matches = hash !== undefined && equalBytes(hash, hashedPassword(password));
        later(() => done(matches));
      },
    },
    fingerprint: () => "",
  };
}
