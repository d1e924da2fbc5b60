// A person's tokens, and the rule for refreshing them, which a terminal and the console share.
import { providerClaimsOf } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import { after } from "../../io/timer/index.ts";

/** The path of every redirect address, in a terminal and in the console. */
export const callbackPath = "/sign-on/callback";

/** A cluster's registration at a provider, as its members announce it. */
export interface ProviderClient {
  readonly issuer: string;
  readonly clientId: string;
  /** Empty unless the provider demands one even of a public client. */
  readonly clientSecret: string;
  readonly scopes: readonly string[];
  /** The claim from which members take the user's name. */
  readonly nameClaim: string;
}

/** The secrets that tie the provider's response to the sign-in that asked for it. */
export interface SignInChecks {
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
}

export interface Tokens {
  readonly idToken: string;
  /** Empty if the provider gave none. The login then expires with the ID token. */
  readonly refreshToken: string;
  /** By this machine's clock, so that the token's age is right even if that clock is wrong. */
  readonly receivedMs: number;
}

/** There will be no token until the person signs in again. The code tells the client so. */
export class LoginEnded extends Error {
  readonly code = Code.Unauthenticated;
}

/** The login goes on once the provider is back. */
export class ProviderOutage extends Error {
  constructor(reason: string, advice = "") {
    super(`Your identity provider could not renew your login (${reason}).${advice}`);
  }
}

export const passwordAdvice = " To use a password meanwhile, run the command with --user.";

/** Returns a token. `doubted` is an earlier one that a member may have refused. */
export type TokenSource = (doubted?: string) => Promise<string>;

/** So that a refusal which a new token does not cure causes no flood of refreshes. */
const doubtSpacingMs = 60_000;

/** A connection asks again only if its token is old, or was refused, as after the provider has replaced its key. */
export function tokenOfConnection(source: string | TokenSource): string | (() => Promise<string>) {
  if (typeof source === "string") return source;
  let given: string | undefined;
  let doubtedMs = -Infinity;
  return async () => {
    const doubted = performance.now() - doubtedMs < doubtSpacingMs ? undefined : given;
    if (doubted !== undefined) doubtedMs = performance.now();
    return (given = await source(doubted));
  };
}

/** This is before the client asks for a new token, at two thirds. */
const refreshedAtShare = 1 / 2;
/** A slow provider delays a request this long, if the present token still works. */
const refreshWaitMs = 2000;
/**
 * A token expires sooner than its age suggests, because `iat` is rounded down and its delivery took
 * time. It must also outlast `refreshWaitMs`, or a member's refusal would make an outage end the login.
 */
const expiryMarginMs = 5000;

function lifetimeMsOf({ idToken }: Tokens): number {
  const { iat, exp } = providerClaimsOf(idToken) ?? {};
  return (Number(exp) - Number(iat)) * 1000;
}

/** The share of its lifetime that the ID token has used. After the clock was set back, it is unknown. */
function usedShareOf(tokens: Tokens): number {
  const ageMs = Date.now() - tokens.receivedMs;
  return ageMs < 0 ? refreshedAtShare : ageMs / lifetimeMsOf(tokens);
}

/**
 * Returns an ID token, and calls `refresh` if this one is old or doubted. A refusal by the provider ends the
 * login. During an outage, the present token is used until it is about to expire.
 */
export async function currentToken(
  tokens: Tokens,
  refresh: () => Promise<Tokens>,
  doubted?: string,
): Promise<string> {
  const usedShare = usedShareOf(tokens);
  if (usedShare < refreshedAtShare && doubted !== tokens.idToken) return tokens.idToken;
  if (tokens.refreshToken === "") {
    if (usedShare < 1) return tokens.idToken;
    throw new LoginEnded("the login has expired, and the provider gave no refresh token");
  }
  if ((1 - usedShare) * lifetimeMsOf(tokens) <= expiryMarginMs) return (await refresh()).idToken;
  return new Promise((resolve, reject) => {
    const usePresent = (): void => resolve(tokens.idToken);
    const cancel = after(refreshWaitMs, usePresent);
    void refresh()
      .then(({ idToken }) => resolve(idToken))
      .catch((error: unknown) => (error instanceof LoginEnded ? reject(error) : usePresent()))
      .finally(cancel);
  });
}
