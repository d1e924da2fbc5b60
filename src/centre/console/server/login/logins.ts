// The people who are signed in to a console.
//
// A login is a client of the cluster with that person's name and password, which stay in memory. The client
// gets a new token by itself when etcd drops the old one: after a restart, five idle minutes, or with JWT any
// change of a role. A changed password or a deleted user drops the token too, and then the new one is refused.
// That ends the login.
//
// After a sign-in with an identity provider, the client has the provider's tokens instead. The login ends
// when the provider refuses to refresh them, or the cluster refuses the newest one.
import { randomBytes } from "node:crypto";
import * as v from "valibot";
import { Code, type Etcd } from "../../../../client/index.ts";
import type { Cancel, Clock } from "../../../../io/host/index.ts";
import type { Login } from "../context.ts";
import { ProviderOutage } from "../../../../connection/tokens/index.ts";
import { SignInNeeded } from "../failure.ts";
import { mayReadEverything } from "../../../operations/index.ts";
import { isWrongPassword, SignInDelays } from "./sign-in-delays.ts";

const loginMs = 12 * 3_600_000;
const loginsMax = 500;
const loginsPerUserMax = 16;

const filledText = v.pipe(v.string(), v.nonEmpty());
export const choiceShape = v.object({ issuer: filledText, clientId: filledText });
const responseShape = v.object({
  choice: choiceShape,
  query: v.string(),
  checks: v.object({ state: filledText, nonce: filledText, verifier: filledText }),
});
export const credentialsShape = v.union([
  v.object({ name: filledText, password: filledText }),
  responseShape,
]);

export type ProviderChoice = v.InferOutput<typeof choiceShape>;
export type ProviderResponse = v.InferOutput<typeof responseShape>;
export type Credentials =
  | { readonly name: string; readonly password: string }
  | { readonly name: string; readonly token: () => Promise<string> };

/** The same credentials, as a connection takes them. */
const clusterLoginOf = (credentials: Credentials): Login["credentials"] =>
  "token" in credentials
    ? { username: "", password: "", token: credentials.token }
    : { username: credentials.name, password: credentials.password, token: "" };

/** A call may have spent its time waiting for a token, and then the cluster is not at fault. */
async function checkProvider({ token }: Login["credentials"]): Promise<void> {
  try {
    if (typeof token === "function") await token();
  } catch (error) {
    if (error instanceof ProviderOutage) throw error;
  }
}

/** A call, as far as it decides who makes it. */
export interface LoginClaim {
  readonly name: string;
  /** The secret that the browser sent, or "". */
  readonly id: string;
  /** The browser's address, by which wrong passwords are counted. */
  readonly address: string;
  readonly body: () => Promise<{ readonly user?: string | undefined; readonly args?: unknown }>;
  /** Exchanges a provider's response for the person's tokens. */
  readonly finishSignOn: (response: ProviderResponse) => Promise<Credentials>;
}

export class Logins {
  readonly #connect: (credentials?: Login["credentials"]) => Etcd;
  readonly #clock: Clock;
  readonly #delays: SignInDelays;
  /** The oldest comes first. */
  readonly #byId = new Map<string, { readonly login: Login; readonly cancelExpiry: Cancel }>();
  /** A client without a user. */
  readonly anonymous: Etcd;

  constructor(connect: (credentials?: Login["credentials"]) => Etcd, clock: Clock) {
    this.#connect = connect;
    this.#clock = clock;
    this.#delays = new SignInDelays(clock);
    this.anonymous = connect();
  }

  get(id: string): Login | undefined {
    return this.#byId.get(id)?.login;
  }

  /**
   * Returns the login under which a call runs. For `signIn`, that is a new one.
   * @throws SignInNeeded if there is none, or if the page belongs to another user.
   */
  async admit(claim: LoginClaim): Promise<Login> {
    if (claim.name === "signIn") return this.#signIn(claim);
    const login = this.get(claim.id);
    if (login === undefined) throw new SignInNeeded();
    // Signing out must work while the cluster does not respond.
    if (claim.name === "signOut") return login;
    await login.verify();
    // Another tab may have signed in as somebody else, and this page must not act as that user.
    const { user = login.user } = await claim.body();
    if (user !== login.user) throw new SignInNeeded();
    return login;
  }

  /** As `admit`, but a page on which nobody has signed in may call without a login. */
  async admitIfSignedIn(claim: LoginClaim): Promise<Login | undefined> {
    const { user } = await claim.body();
    const isAnonymous = user === undefined && this.get(claim.id) === undefined;
    return isAnonymous && claim.name !== "signIn" ? undefined : this.admit(claim);
  }

  endAll(): void {
    for (const id of this.#byId.keys()) this.#end(id);
  }

  close(): void {
    this.endAll();
    this.anonymous.close();
  }

  async #signIn({ id, address, body, finishSignOn }: LoginClaim): Promise<Login> {
    const given = v.safeParse(credentialsShape, (await body()).args);
    if (!given.success) throw new Error("Enter a user name and a password.");
    const credentials = await ("choice" in given.output
      ? finishSignOn(given.output)
      : this.#checkPassword(given.output, address));
    this.#end(id);
    return this.#add(credentials);
  }

  async #checkPassword(
    given: { name: string; password: string },
    address: string,
  ): Promise<Credentials> {
    const { name, password } = given;
    await this.#delays.attempt(address, name, () =>
      this.anonymous.auth.authenticate(name, password),
    );
    return given;
  }

  /** A user with too many logins loses their own oldest one. */
  #add(credentials: Credentials): Login {
    const own = [...this.#byId.values()].filter(({ login }) => login.user === credentials.name);
    if (own.length >= loginsPerUserMax) own[0]!.login.end();
    if (this.#byId.size >= loginsMax)
      throw new Error(
        `The console has reached its limit of ${loginsMax} sessions. Try again later.`,
      );
    const id = randomBytes(32).toString("hex");
    const login: Login = {
      id,
      user: credentials.name,
      credentials: clusterLoginOf(credentials),
      etcd: this.#connect(clusterLoginOf(credentials)),
      verify: () => this.#verify(login),
      end: () => this.#end(id),
    };
    this.#byId.set(id, { login, cancelExpiry: this.#clock.after(loginMs, login.end) });
    return login;
  }

  async #verify({ id, etcd, credentials }: Login): Promise<void> {
    try {
      // The result does not matter. The call succeeds only if the credentials are still valid.
      await mayReadEverything(etcd);
    } catch (error) {
      const { code } = error as { code?: unknown };
      if (code === Code.DeadlineExceeded) await checkProvider(credentials);
      const isTokenRefused = credentials.token !== "" && code === Code.Unauthenticated;
      if (isTokenRefused || isWrongPassword(error)) this.#end(id);
      if (this.#byId.has(id)) throw error;
    }
    if (!this.#byId.has(id)) throw new SignInNeeded();
  }

  #end(id: string): void {
    const entry = this.#byId.get(id);
    this.#byId.delete(id);
    entry?.cancelExpiry();
    entry?.login.etcd.close();
  }
}
