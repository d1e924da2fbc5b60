// The token that calls carry: given, or got for a user's name and password.
import { Code, errors } from "../../core/errors/index.ts";
import { CallError } from "./call-error.ts";

export interface CredentialOptions {
  readonly username?: string | undefined;
  readonly password?: string | undefined;
  readonly token?: string | undefined;
}

/** clientv3's minor version. Servers count calls by it. */
const apiVersion = "3.7";

/** For the call that gets a token. */
export const noCredentials = (): Credentials =>
  new Credentials({}, () => Promise.reject(new Error("there is no user")));

export class Credentials {
  readonly #login: (() => Promise<string>) | undefined;
  #token: string | undefined;
  #metadata: Readonly<Record<string, string>> | undefined;
  #pending: Promise<void> | undefined;

  constructor(
    options: CredentialOptions,
    login: (name: string, password: string) => Promise<string>,
  ) {
    const { username = "", password = "", token = "" } = options;
    if (token !== "" && (username !== "" || password !== "")) {
      throw new CallError(
        Code.InvalidArgument,
        "Username/Password and Token configurations are mutually exclusive",
      );
    }
    if (token !== "") this.#token = token;
    if (username === "" || password === "") this.#token ??= "";
    else this.#login = () => login(username, password);
  }

  /** Undefined until there was a login; empty where none is needed. */
  get token(): string | undefined {
    return this.#token;
  }

  /** What each call carries; the same object while the token is the same. */
  get metadata(): Readonly<Record<string, string>> {
    if (this.#metadata === undefined) {
      const token = this.#token ?? "";
      this.#metadata = { "client-api-version": apiVersion, ...(token !== "" && { token }) };
    }
    return this.#metadata;
  }

  /** A new token can be had. */
  get canRenew(): boolean {
    return this.#login !== undefined;
  }

  /** Gets a new token, unless `used` was already replaced. Concurrent callers share one login. */
  renew(used: string | undefined): Promise<void> {
    if (this.#login === undefined || this.#token !== used) return Promise.resolve();
    this.#pending ??= this.#login()
      .catch((error: unknown) => {
        if (error instanceof Error && error.message === errors.authNotEnabled().message) return "";
        throw error;
      })
      .then((token) => {
        this.#token = token;
        this.#metadata = undefined;
      })
      .finally(() => (this.#pending = undefined));
    return this.#pending;
  }
}
