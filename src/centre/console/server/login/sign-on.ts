// Signs people in to the console with an identity provider.
//
// The server keeps nothing while somebody is at the provider. The tab that began keeps the state, the
// nonce and the PKCE verifier in its session storage, and sends them along with the provider's response.
// So only that tab can finish, and nobody can make another browser finish their own sign-in. A cookie
// would not do on loopback, where every other port can read and set it. Tokens never reach the browser.
import { errorText } from "../../../../base/index.ts";
import { type ClusterAccess, loginClientsOf, userOfTokens } from "../../../../connection/index.ts";
import {
  callbackPath,
  currentToken,
  LoginEnded,
  openProvider,
  type Provider,
  type ProviderClient,
  ProviderOutage,
  type SignInChecks,
  type TokenSource,
  type Tokens,
} from "../../../../connection/tokens/index.ts";
import type { Credentials, ProviderChoice, ProviderResponse } from "./logins.ts";

/** These steps need no login, and each makes requests to the cluster and the provider. */
const stepsMax = 64;

export class SignOn {
  readonly #access: ClusterAccess;
  #steps = 0;

  constructor(access: ClusterAccess) {
    this.#access = access;
  }

  choices(): Promise<ProviderChoice[]> {
    return this.#limited(async () =>
      (await loginClientsOf(this.#access)).map(({ issuer, clientId }) => ({ issuer, clientId })),
    );
  }

  /** `origin` is the console's own, which the gate has checked. */
  begin(choice: ProviderChoice, origin: string): Promise<{ url: string; checks: SignInChecks }> {
    return this.#limited(async () => (await this.#open(choice)).begin(origin + callbackPath));
  }

  finish({ choice, query, checks }: ProviderResponse, origin: string): Promise<Credentials> {
    return this.#limited(async () => {
      const provider = await this.#open(choice);
      const tokens = await provider.finish(origin + callbackPath, query, checks);
      const name = await userOfTokens(this.#access, tokens);
      return { name, token: tokenFunctionOf(provider, tokens) };
    });
  }

  /** The browser only chooses among the cluster's providers, so it cannot direct a request elsewhere. */
  async #open({ issuer, clientId }: ProviderChoice): Promise<Provider> {
    const isChosen = (one: ProviderClient) => one.issuer === issuer && one.clientId === clientId;
    const client = (await loginClientsOf(this.#access)).find(isChosen);
    if (client === undefined) throw new Error("The cluster does not have this provider.");
    return openProvider(client);
  }

  async #limited<Result>(step: () => Promise<Result>): Promise<Result> {
    if (this.#steps >= stepsMax) throw new Error("Too many people are signing in. Try again.");
    this.#steps++;
    return step().finally(() => this.#steps--);
  }
}

/** Only one refresh runs at a time, because a provider may accept each refresh token only once. */
function tokenFunctionOf(provider: Provider, first: Tokens): TokenSource {
  let tokens = first;
  let refreshing: Promise<Tokens> | undefined;
  const refresh = (): Promise<Tokens> =>
    (refreshing ??= provider
      .refresh(tokens)
      .then((fresh) => (tokens = fresh))
      .catch((error: unknown) => {
        throw error instanceof LoginEnded ? error : new ProviderOutage(errorText(error));
      })
      .finally(() => (refreshing = undefined)));
  return (doubted) => currentToken(tokens, refresh, doubted);
}
