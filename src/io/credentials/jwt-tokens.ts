// Signed tokens. Any member with the key can verify them, so none are stored (auth/jwt.go).
import type { AuthInfo, TokenProvider } from "../../core/auth/index.ts";
import { type EtcdError, errors } from "../../core/errors/index.ts";
import { type JwtKey, type JwtMethod, signJwt, verifyJwt } from "./jwt.ts";

export interface JwtTokenOptions {
  readonly method: JwtMethod;
  /** Undefined if only a public key was given. This member then verifies tokens but issues none. */
  readonly signingKey: JwtKey | undefined;
  readonly verifyingKey: JwtKey;
  readonly ttlMs: number;
  /** Milliseconds since 1970. */
  readonly wallMs: () => number;
  readonly warn: (message: string, fields?: Readonly<Record<string, unknown>>) => void;
}

/** A token whose signature is verified. Only its times need checking again. */
interface Known {
  readonly info: AuthInfo;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Tokens remembered, so that a signature is checked once and not with every request. */
const rememberedTokensMax = 1024;

export class JwtTokens implements TokenProvider {
  readonly wantsPrefix = false;
  readonly #options: JwtTokenOptions;
  readonly #known = new Map<string, Known>();

  constructor(options: JwtTokenOptions) {
    this.#options = options;
  }

  get refusal(): EtcdError | undefined {
    return this.#options.signingKey === undefined ? errors.verifyOnlyKey() : undefined;
  }

  enable(): void {}
  disable(): void {}
  /** A signed token cannot be revoked. Its auth revision becomes outdated instead. */
  invalidateUser(): void {}

  assign(username: string, revision: number): () => string {
    return () => {
      const { method, signingKey, ttlMs, wallMs } = this.#options;
      const exp = Math.floor((wallMs() + ttlMs) / 1000);
      // Go writes a map's keys in this order.
      return signJwt(method, signingKey!, { exp, revision, username });
    };
  }

  infoOf(token: string): AuthInfo | undefined {
    let known = this.#known.get(token);
    if (known === undefined) {
      known = this.#read(token);
      if (known === undefined) return undefined;
      this.#remember(token, known);
    }
    const nowMs = this.#options.wallMs();
    if (nowMs >= known.fromMs && nowMs < known.untilMs) return known.info;
    this.#known.delete(token);
    this.#options.warn("failed to parse a JWT token", { error: "token is not valid at this time" });
    return undefined;
  }

  #remember(token: string, known: Known): void {
    if (this.#known.size >= rememberedTokensMax) {
      const [oldest] = this.#known.keys();
      this.#known.delete(oldest!);
    }
    this.#known.set(token, known);
  }

  #read(token: string): Known | undefined {
    const { method, verifyingKey, warn } = this.#options;
    const claims = verifyJwt(method, verifyingKey, token);
    if (claims === undefined) {
      warn("failed to parse a JWT token", { error: "token or its signature is invalid" });
      return undefined;
    }
    const { username, revision } = claims;
    const untilMs = dateOf(claims["exp"], "exp" in claims, Infinity);
    const fromMs = dateOf(claims["nbf"], "nbf" in claims, -Infinity);
    if (untilMs === undefined || fromMs === undefined) {
      warn("failed to parse a JWT token", { error: "token has invalid claims" });
      return undefined;
    }
    if (typeof username !== "string") {
      warn("failed to obtain user claims from jwt token");
      return undefined;
    }
    if (typeof revision !== "number" || !(revision >= 0) || !Number.isFinite(revision)) {
      warn("failed to obtain revision claims from jwt token");
      return undefined;
    }
    return { info: { username, revision: Math.trunc(revision) }, fromMs, untilMs };
  }
}

/**
 * Converts a time claim from seconds to milliseconds, or returns undefined if it is not a number. As in
 * golang-jwt, a missing claim and 0 set no limit.
 */
function dateOf(value: unknown, isThere: boolean, missing: number): number | undefined {
  if (!isThere || value === 0) return missing;
  return typeof value === "number" ? Math.floor(value) * 1000 : undefined;
}
