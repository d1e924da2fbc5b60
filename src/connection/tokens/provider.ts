// The code flow with PKCE, and the refreshing and revoking of its tokens.
import * as oidc from "openid-client";
import { errorText, providerClaimsOf } from "../../base/index.ts";
import { checkEncrypted, providerFetch, providerTimeoutMs } from "./provider-fetch.ts";
import { LoginEnded, type ProviderClient, type SignInChecks, type Tokens } from "./session.ts";

/** Members allow the same. */
const clockToleranceSeconds = 60;

export class Provider {
  readonly #client: ProviderClient;
  readonly #config: oidc.Configuration;

  private constructor(client: ProviderClient, config: oidc.Configuration) {
    this.#client = client;
    this.#config = config;
  }

  static async discover(client: ProviderClient): Promise<Provider> {
    const { issuer, clientId, clientSecret } = client;
    const config = await explained(issuer, () =>
      oidc.discovery(
        new URL(issuer),
        clientId,
        { [oidc.clockTolerance]: clockToleranceSeconds },
        clientSecret === "" ? oidc.None() : oidc.ClientSecretPost(clientSecret),
        {
          [oidc.customFetch]: providerFetch,
          timeout: providerTimeoutMs / 1000,
          // oxlint-disable-next-line typescript/no-deprecated -- providerFetch allows http only on loopback
          execute: [oidc.allowInsecureRequests],
        },
      ),
    );
    if (config.serverMetadata().issuer !== issuer)
      throw new Error(`${issuer} names another issuer in its discovery document`);
    return new Provider(client, config);
  }

  /** Returns the address that the person's browser must open. */
  async begin(redirectUrl: string): Promise<{ url: string; checks: SignInChecks }> {
    const state = oidc.randomState();
    const nonce = oidc.randomNonce();
    const verifier = oidc.randomPKCECodeVerifier();
    const url = oidc.buildAuthorizationUrl(this.#config, {
      redirect_uri: redirectUrl,
      scope: [...new Set(["openid", ...this.#client.scopes])].join(" "),
      state,
      nonce,
      code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
      code_challenge_method: "S256",
      ...refreshParametersOf(this.#client),
    });
    checkEncrypted(url);
    return { url: url.href, checks: { state, nonce, verifier } };
  }

  /** `query` is the query with which the provider sent the browser to the redirect address. */
  async finish(redirectUrl: string, query: string, checks: SignInChecks): Promise<Tokens> {
    const url = Object.assign(new URL(redirectUrl), { search: query });
    const response = await explained(this.#client.issuer, () =>
      oidc.authorizationCodeGrant(this.#config, url, {
        expectedState: checks.state,
        expectedNonce: checks.nonce,
        pkceCodeVerifier: checks.verifier,
        idTokenExpected: true,
      }),
    );
    const refreshToken = response.refresh_token ?? "";
    return { idToken: response.id_token!, refreshToken, receivedMs: Date.now() };
  }

  /** @throws LoginEnded if the provider refuses, and any other error during an outage. */
  async refresh(old: Tokens): Promise<Tokens> {
    const { issuer, nameClaim } = this.#client;
    const response = await oidc
      .refreshTokenGrant(this.#config, old.refreshToken)
      .catch((error: unknown) => {
        const reason = reasonOf(issuer, error);
        throw isRefusal(error) ? new LoginEnded(reason) : new Error(reason);
      });
    const { id_token: idToken, refresh_token: refreshToken = old.refreshToken } = response;
    if (idToken === undefined) throw new LoginEnded(`${issuer} gave no new ID token`);
    const before = providerClaimsOf(old.idToken);
    const now = providerClaimsOf(idToken);
    // A login must not turn into another user's.
    if (["sub", nameClaim].some((claim) => before?.[claim] !== now?.[claim]))
      throw new LoginEnded(`${issuer} now gives you another name`);
    return { idToken, refreshToken, receivedMs: Date.now() };
  }

  /** Returns false if the provider has no way to revoke a token. */
  async revoke({ refreshToken }: Tokens): Promise<boolean> {
    if (this.#config.serverMetadata().revocation_endpoint === undefined) return false;
    await explained(this.#client.issuer, () =>
      oidc.tokenRevocation(this.#config, refreshToken, { token_type_hint: "refresh_token" }),
    );
    return true;
  }
}

/**
 * What a provider needs in order to issue a refresh token. OpenID Connect Core, section 11, demands
 * the prompt. Entra ID does not, and would ask for an administrator's approval each time.
 */
function refreshParametersOf({ issuer, scopes }: ProviderClient): Record<string, string> {
  const { hostname } = new URL(issuer);
  if (hostname === "accounts.google.com") return { access_type: "offline", prompt: "consent" };
  if (hostname === "login.microsoftonline.com") return {};
  return scopes.includes("offline_access") ? { prompt: "consent" } : {};
}

const isRefusal = (error: unknown): boolean =>
  error instanceof oidc.ResponseBodyError &&
  [400, 401, 403].includes(error.status) &&
  !["temporarily_unavailable", "server_error"].includes(error.error);

/** The library's errors carry whole responses, tokens included, so only their texts are kept. */
function reasonOf(issuer: string, error: unknown): string {
  if (error instanceof oidc.ResponseBodyError || error instanceof oidc.AuthorizationResponseError) {
    const description = error.error_description ? ` (${error.error_description})` : "";
    if (error instanceof oidc.AuthorizationResponseError && error.error === "access_denied")
      return (
        `the sign-in was cancelled, or ${issuer} did not allow it${description.slice(0, 300)}. ` +
        "Try again, or ask the provider's administrator for access"
      );
    return `${issuer} refused: ${error.error}${description}`.slice(0, 500);
  }
  const { cause } = error as Error;
  if (cause instanceof Response) return `${issuer} responded with status ${cause.status}`;
  return `no valid response from ${issuer}: ${errorText(cause instanceof Error ? cause : error)}`;
}

async function explained<Result>(issuer: string, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    // oxlint-disable-next-line preserve-caught-error -- the cause may contain tokens
    throw new Error(reasonOf(issuer, error));
  }
}
