// npm's oidc-provider on loopback. Its login page asks only for an address, and it rotates refresh tokens.
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { SignJWT } from "jose";
import { type Configuration, Provider } from "oidc-provider";

export const clientId = "quorate-prod";

const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });

const loginPage = `<!doctype html><title>Provider</title>
<form><label>Address <input name="address"></label><button>Continue</button></form>`;

export class TestProvider implements Disposable {
  readonly disabled = new Set<string>();
  isDown = false;
  /** It accepts requests, and never responds. */
  isSilent = false;
  refreshes = 0;
  readonly #server = createServer();
  readonly #lifetimeSeconds: number;

  private constructor(lifetimeSeconds: number) {
    this.#lifetimeSeconds = lifetimeSeconds;
  }

  /** Any port on loopback may be redirected to, and so may the consoles at `origins`. */
  static async start(lifetimeSeconds: number, origins: readonly string[] = []) {
    const started = new TestProvider(lifetimeSeconds);
    await once(started.#server.listen(0, "127.0.0.1"), "listening");
    started.#serve(new Provider(started.issuer, started.#configuration(origins)));
    return started;
  }

  get issuer(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Issues a token without a sign-in, as a pipeline or a pod gets one. */
  tokenOf(email: string): Promise<string> {
    return new SignJWT({ email, email_verified: true, iss: this.issuer, aud: clientId })
      .setProtectedHeader({ alg: "RS256", kid: "key" })
      .setIssuedAt()
      .setExpirationTime(`${this.#lifetimeSeconds}s`)
      .sign(privateKey);
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections();
  }

  #configuration(origins: readonly string[]): Configuration {
    const day = 86_400;
    const redirects = ["http://127.0.0.1", ...origins].map((one) => `${one}/sign-on/callback`);
    return {
      clients: [clientId, "another-client"].map((id) => ({
        client_id: id,
        application_type: "native",
        token_endpoint_auth_method: "none",
        grant_types: ["authorization_code", "refresh_token"],
        redirect_uris: redirects,
      })),
      jwks: { keys: [{ ...privateKey.export({ format: "jwk" }), kid: "key" }] },
      cookies: { keys: ["for tests"] },
      claims: { email: ["email", "email_verified"] },
      conformIdTokenClaims: false,
      // The built-in pages load a font from the internet.
      features: { devInteractions: { enabled: false }, revocation: { enabled: true } },
      renderError: (context, out) => void (context.body = JSON.stringify(out)),
      clientBasedCORS: () => false,
      ttl: {
        IdToken: this.#lifetimeSeconds,
        AccessToken: day,
        RefreshToken: day,
        Grant: day,
        Session: day,
        Interaction: day,
      },
      findAccount: (_context, email) =>
        this.disabled.has(email)
          ? undefined
          : { accountId: email, claims: () => ({ sub: email, email, email_verified: true }) },
    };
  }

  #serve(provider: Provider): void {
    provider.on("refresh_token.consumed", () => this.refreshes++);
    const respond = provider.callback();
    this.#server.on("request", (request: IncomingMessage, response: ServerResponse) => {
      if (this.isSilent) return;
      if (this.isDown) response.writeHead(503).end();
      else if (request.url!.startsWith("/interaction/")) void interact(provider, request, response);
      else void respond(request, response);
    });
  }
}

/** An empty address cancels the sign-in. */
async function interact(provider: Provider, request: IncomingMessage, response: ServerResponse) {
  const accountId = new URL(request.url!, provider.issuer).searchParams.get("address");
  if (accountId === null) return response.setHeader("content-type", "text/html").end(loginPage);
  if (accountId === "")
    return provider.interactionFinished(request, response, { error: "access_denied" });
  const { params } = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({ accountId, clientId: params["client_id"] as string });
  grant.addOIDCScope(params["scope"] as string);
  const result = { login: { accountId }, consent: { grantId: await grant.save() } };
  return provider.interactionFinished(request, response, result);
}

/** Signs in as a browser would, and returns the address to which the provider sends it back. */
export async function callbackOf(authorizationUrl: string, address: string): Promise<string> {
  const cookies: string[] = [];
  let url = new URL(authorizationUrl);
  while (url.pathname !== "/sign-on/callback") {
    if (url.pathname.startsWith("/interaction/")) url.searchParams.set("address", address);
    const response = await fetch(url, {
      redirect: "manual",
      headers: { cookie: cookies.join("; ") },
    });
    cookies.unshift(...response.headers.getSetCookie().map((cookie) => cookie.split(";")[0]!));
    const text = await response.text();
    const next = response.headers.get("location");
    if (next === null) throw new Error(text);
    url = new URL(next, url);
  }
  return url.href;
}
