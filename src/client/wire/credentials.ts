// Manages the token that calls carry, which is either supplied or obtained by logging in.
import { errorText } from "../../base/index.ts";
import { Code, errors } from "../../core/errors/index.ts";
import { apiVersion } from "../../release/index.ts";
import { CallError } from "./call-error.ts";
import { requireLeader } from "./health.ts";
import type { Cancel, ClientHost } from "./host.ts";
import { isStaleToken } from "./retry.ts";

/** A user's name and password, or an existing token. */
export type Login =
  | { readonly username: string; readonly password: string }
  | { readonly token: string };

export interface CredentialOptions {
  readonly username?: string | undefined;
  readonly password?: string | undefined;
  readonly token?: string | undefined;
  readonly credentials?: (() => Login | Promise<Login>) | undefined;
}

type Metadata = Readonly<Record<string, string>>;
type Authenticate = (name: string, password: string) => Promise<string>;

/** How long callers wait for one call of the credentials function. */
const loginWaitMs = 10_000;

/** Empty credentials, for the login request itself. */
export const noCredentials = (host: ClientHost): Credentials =>
  new Credentials(host, {}, () => Promise.reject(new Error("there is no user")));

export class Credentials {
  /** Undefined until the first login. Empty where none is needed. */
  token: string | undefined;
  /** The metadata of each call. The objects stay the same while the token does, which saves encoding. */
  metadata: Metadata = {};
  leaderMetadata: Metadata = {};
  /** True if the token was obtained with a password. */
  isFromLogin = false;
  /** True once a call has succeeded. */
  wasAccepted = false;
  readonly #host: ClientHost;
  readonly #source: CredentialOptions["credentials"];
  readonly #authenticate: Authenticate;
  readonly #onSourceFailed: (error: CallError) => void;
  /**
   * True if the secret comes from the user's credentials function, which may return a new one
   * later.
   */
  readonly #canRotate: boolean;
  #pending: Promise<void> | undefined;
  #endWait: (() => void) | undefined;

  constructor(
    host: ClientHost,
    options: CredentialOptions,
    authenticate: Authenticate,
    onSourceFailed: (error: CallError) => void = () => {},
  ) {
    const { username = "", password = "", token = "", credentials } = options;
    if (token !== "" && (username !== "" || password !== "")) {
      throw new CallError(
        Code.InvalidArgument,
        "Username/Password and Token configurations are mutually exclusive",
      );
    }
    if (credentials !== undefined && token + username + password !== "") {
      throw new TypeError("credentials cannot be combined with username, password or token");
    }
    const hasUser = username !== "" && password !== "";
    this.#source = hasUser ? () => ({ username, password }) : credentials;
    this.#host = host;
    this.#authenticate = authenticate;
    this.#onSourceFailed = onSourceFailed;
    this.#canRotate = credentials !== undefined;
    this.#setToken(this.#source === undefined ? token : undefined);
  }

  /** True if a new token can be obtained. */
  get canRenew(): boolean {
    return this.#source !== undefined;
  }

  /** False if the credentials function has returned the token that the server refused. */
  mayBeAccepted(refused: string | undefined): boolean {
    return this.isFromLogin || this.token !== refused;
  }

  /**
   * True if the error rejects a secret that the credentials function may soon replace. Before any
   * call has succeeded, a rejection is treated as a mistake instead.
   */
  awaitsRotation({ message }: CallError): boolean {
    if (!this.#canRotate || !this.wasAccepted) return false;
    return message === errors.authFailed().message || isStaleToken(message);
  }

  /** Gets a new token, unless `used` was already replaced. Concurrent callers share one login. */
  renew(used: string | undefined): Promise<void> {
    if (this.#source === undefined || this.token !== used) return Promise.resolve();
    this.#pending ??= this.#logIn(this.#source).finally(() => (this.#pending = undefined));
    return this.#pending;
  }

  /** Gets a new token although the present one was not refused. Calls do not wait for it. */
  async replace(authenticate: Authenticate): Promise<void> {
    if (this.#source === undefined) return;
    const used = this.token;
    const token = await this.#newToken(this.#source, authenticate);
    if (this.token === used) this.#setToken(token);
  }

  /**
   * Gets a token. The user's function may never return, so the wait is limited, and the callers
   * that are still waiting then call it again. A token that arrives late is still used, because the
   * function may only be slow.
   */
  #logIn(source: () => Login | Promise<Login>): Promise<void> {
    let cancel: Cancel | undefined;
    return new Promise<void>((resolve, reject) => {
      this.#endWait = resolve;
      this.#newToken(source, this.#authenticate).then((token) => this.#setToken(token), reject);
      if (!this.#canRotate) return;
      const overdue = (): void => {
        const message = `no token was obtained within ${loginWaitMs / 1000} s of calling the credentials function`;
        this.#onSourceFailed(new CallError(Code.Unavailable, message));
        resolve();
      };
      cancel = this.#host.after(loginWaitMs, overdue, { ref: false });
    }).finally(() => cancel?.());
  }

  async #newToken(
    source: () => Login | Promise<Login>,
    authenticate: Authenticate,
  ): Promise<string> {
    const login = await loginFrom(source).catch((error: CallError) => {
      this.#onSourceFailed(error);
      throw error;
    });
    this.isFromLogin = !("token" in login);
    if ("token" in login) return login.token;
    try {
      return await authenticate(login.username, login.password);
    } catch (error) {
      if (errorText(error) === errors.authNotEnabled().message) return "";
      throw error;
    }
  }

  #setToken(token: string | undefined): void {
    this.token = token;
    this.metadata = { "client-api-version": apiVersion, ...(token ? { token } : {}) };
    this.leaderMetadata = { ...this.metadata, ...requireLeader };
    this.#endWait?.();
  }
}

async function loginFrom(source: () => Login | Promise<Login>): Promise<Login> {
  try {
    const { username, password, token }: Omit<CredentialOptions, "credentials"> = await source();
    if (typeof token === "string") return { token };
    if (typeof username === "string" && typeof password === "string") return { username, password };
    throw new TypeError("it must return { username, password } or { token }");
  } catch (cause) {
    // Use Unavailable, so that watches and leases survive a temporary outage of the secret store.
    const message = `the credentials function failed: ${errorText(cause)}`;
    throw new CallError(Code.Unavailable, message, { cause });
  }
}
