// Decides which user a provider's token acts as. The signature is verified once. The expiry and the
// user are checked on every use, so no change of users or roles can outdate what is remembered.
import { createPublicKey } from "node:crypto";
import { compactVerify, decodeJwt, decodeProtectedHeader, type JWK, type JWTPayload } from "jose";
import { Code, EtcdError } from "../../../core/errors/index.ts";
import type { Provider } from "../../../io/providers-file/index.ts";
import type { EtcdMember, TokenCaller } from "../../member/index.ts";
import { expired, nameOf, providerOf, quoted, refusal, timeRefusal } from "./claims.ts";
import type { PublicKey } from "./fetch-keys.ts";
import type { ProviderKeys } from "./provider-keys.ts";
import { SignatureQueue } from "./signature-queue.ts";
import { type VerifiedToken, VerifiedTokens } from "./verified-tokens.ts";

/** No algorithm with a shared secret, for which anybody could use the public key. */
const algorithms = [
  ...["RS", "PS", "ES"].flatMap((family) => [256, 384, 512].map((bits) => `${family}${bits}`)),
  "EdDSA",
  "Ed25519",
];
const rsaBitsMin = 2048;
const wrongSignature = "its signature is wrong";
const ownTokensMax = 1024;
const tokenLengthMax = 32 * 1024;

const tooLong = refusal("it is longer than 32 KiB");

const unverified = new EtcdError(
  Code.Unavailable,
  "quorate: the token must be verified again; try again",
);

const keysMissing = ({ issuer }: Provider): EtcdError =>
  new EtcdError(
    Code.Unavailable,
    `quorate: this member cannot get the keys of ${issuer} to verify the token; quorate doctor says why`,
  );

export interface VerifierDeps {
  readonly wallMs: () => number;
  readonly auth: () => EtcdMember["auth"];
  /** The current providers, each with its keys. */
  readonly providers: () => ReadonlyMap<Provider, ProviderKeys>;
}

export class TokenVerifier {
  readonly #deps: VerifierDeps;
  readonly #verified = new VerifiedTokens();
  readonly #queue = new SignatureQueue();
  /** JWTs of --auth-token, which are remembered so that they are not decoded for each request. */
  readonly #own = new Set<string>();
  /** Several layers ask about one call's token in a row. */
  #decoded: { readonly token: string; readonly claims: JWTPayload | undefined } | undefined;

  constructor(deps: VerifierDeps) {
    this.#deps = deps;
  }

  verified(token: string): VerifiedToken | undefined {
    return this.#verified.get(token);
  }

  /** See `ProviderTokens`. */
  userOf(token: string): string | EtcdError | undefined {
    const verified = this.#verified.get(token);
    if (verified !== undefined) return this.#userOf(verified);
    if (token.length > tokenLengthMax) return tooLong;
    return this.#claimsOf(token) === undefined ? undefined : unverified;
  }

  /** See `ProviderTokens`. */
  async verify(token: string, caller: TokenCaller): Promise<EtcdError | undefined> {
    if (token.length > tokenLengthMax) return tooLong;
    const claims = this.#claimsOf(token);
    if (claims === undefined) return undefined;
    const known = this.#verified.get(token);
    // A token that lost its key or its provider starts again, because they may be back.
    const user =
      typeof known?.user === "string"
        ? this.#userOf(known)
        : await this.#verify(token, claims, caller);
    return typeof user === "string" ? undefined : user;
  }

  /** Judges the remembered tokens again. Call it when the providers or their keys have changed. */
  review(): void {
    this.#own.clear();
    this.#decoded = undefined;
    for (const verified of this.#verified.values()) {
      verified.user = this.#nameOf(decodeJwt(verified.token), verified.key);
    }
  }

  forgetExpired(): void {
    const wallMs = this.#deps.wallMs();
    for (const verified of this.#verified.values()) {
      if (verified.expiresWallMs <= wallMs && verified.streams === 0)
        this.#verified.delete(verified);
    }
  }

  #userOf({ user, expiresWallMs }: VerifiedToken): string | EtcdError {
    if (typeof user !== "string") return user;
    if (this.#deps.wallMs() >= expiresWallMs) return expired;
    const password = this.#deps.auth().passwordOf(user);
    if (password === undefined) return refusal(`there is no user ${quoted(user)}`);
    if (password.isGiven)
      return refusal(`the user ${quoted(user)} has a password, and must use it`);
    return user;
  }

  /** Returns the unverified claims, or undefined if the token does not come from a provider. */
  #claimsOf(token: string): JWTPayload | undefined {
    // A simple token has only one dot.
    if (token.indexOf(".") === token.lastIndexOf(".") || this.#own.has(token)) return undefined;
    if (this.#decoded?.token !== token) this.#decoded = { token, claims: this.#decode(token) };
    return this.#decoded.claims;
  }

  #decode(token: string): JWTPayload | undefined {
    const claims = orUndefined(() => decodeJwt(token));
    if (claims === undefined) return undefined;
    if ([...this.#deps.providers().keys()].some(({ issuer }) => issuer === claims.iss))
      return claims;
    // Another program may sign tokens for --auth-token, and add an issuer.
    const auth = this.#deps.auth();
    if (!("username" in claims) || auth.tokens.infoOf(token, auth.revision) === undefined) {
      return claims.iss === undefined ? undefined : claims;
    }
    if (this.#own.size >= ownTokensMax) this.#own.clear();
    this.#own.add(token);
    return undefined;
  }

  /** Applies the current rules to a token whose signature `key` has verified. */
  #nameOf(claims: JWTPayload, key: string): string | EtcdError {
    const providers = this.#deps.providers();
    const provider = providerOf(claims, [...providers.keys()]);
    if (provider instanceof EtcdError) return provider;
    const { usable } = providers.get(provider)!;
    if (usable.length === 0) return keysMissing(provider);
    if (!usable.some((one) => textOf(one) === key))
      return refusal("the provider has removed its key");
    return timeRefusal(claims, provider, this.#deps.wallMs()) ?? nameOf(claims, provider);
  }

  async #verify(
    token: string,
    claims: JWTPayload,
    caller: TokenCaller,
  ): Promise<string | EtcdError> {
    const providers = this.#deps.providers();
    const provider = providerOf(claims, [...providers.keys()]);
    if (provider instanceof EtcdError) return provider;
    const untimely = timeRefusal(claims, provider, this.#deps.wallMs());
    if (untimely !== undefined) return untimely;
    const header = orUndefined(() => decodeProtectedHeader(token));
    if (header === undefined)
      return refusal('it is damaged, or follows a word other than "Bearer"');
    const { alg, kid } = header;
    if (!algorithms.includes(alg ?? "")) {
      return refusal(`its algorithm ${quoted(alg)} is not a signature with a public key`);
    }
    const keys = providers.get(provider)!;
    const candidates = (): PublicKey[] =>
      keys.usable.filter((key) => kid === undefined || key.kid === kid);
    if (candidates().length === 0) {
      const isFresh = await keys.refreshed();
      if (candidates().length === 0) {
        if (!isFresh || keys.usable.length === 0) return keysMissing(provider);
        return refusal(`the provider has no key ${quoted(kid)}`);
      }
    }
    const key = await this.#queue.run(caller.peer.address, async () => {
      if (caller.ended) return unverified;
      // Another call with this token may have been ahead in the queue.
      const known = this.#verified.get(token);
      return typeof known?.user === "string" ? known.key : signingKeyOf(token, candidates());
    });
    return key instanceof EtcdError ? key : this.#remember(token, claims, key);
  }

  /** The providers and keys may have changed during the wait, so the token is judged afresh. */
  #remember(token: string, claims: JWTPayload, key: string): string | EtcdError {
    const known = this.#verified.get(token);
    const verified = known ?? {
      token,
      key,
      expiresWallMs: claims.exp! * 1000,
      user: unverified,
      streams: 0,
    };
    verified.key = key;
    verified.user = this.#nameOf(claims, key);
    const user = this.#userOf(verified);
    // Anybody can get tokens from a public provider, and those must not evict the tokens of users.
    if (known === undefined && typeof user === "string") this.#verified.add(verified);
    return user;
  }
}

/** Returns the key that verifies the token's signature, as JSON. */
async function signingKeyOf(
  token: string,
  keys: readonly PublicKey[],
): Promise<string | EtcdError> {
  for (const key of keys) {
    const result = await compactVerify(token, key as JWK, { algorithms }).catch(() => undefined);
    // With b64 set to false, the signature would cover other bytes than the claims that were decoded.
    if (result !== undefined && result.protectedHeader.b64 !== false) return textOf(key);
  }
  const problems = keys.map(problemOf);
  return refusal(problems.includes(undefined) ? wrongSignature : (problems[0] ?? wrongSignature));
}

/** Why this key verifies no signature at all, if that is so. */
function problemOf(key: PublicKey): string | undefined {
  const name = `the provider's key ${quoted(key.kid)}`;
  const parsed = orUndefined(() => createPublicKey({ key: key as JWK, format: "jwk" }));
  if (parsed === undefined) return `${name} is not a valid key`;
  const bits = parsed.asymmetricKeyDetails?.modulusLength ?? rsaBitsMin;
  return bits < rsaBitsMin ? `${name} has ${bits} bits, and needs ${rsaBitsMin}` : undefined;
}

const texts = new WeakMap<PublicKey, string>();

/** Many tokens name one key, so they share one string. */
function textOf(key: PublicKey): string {
  if (!texts.has(key)) texts.set(key, JSON.stringify(key));
  return texts.get(key)!;
}

function orUndefined<Value>(decode: () => Value): Value | undefined {
  try {
    return decode();
  } catch {
    return undefined;
  }
}
