// The people who are signed in to a shared console.
//
// A login is a client of the cluster with that person's name and password, which stay in memory. The client
// gets a new token by itself when etcd drops the old one: after a restart, five idle minutes, or with JWT any
// change of a role. A changed password or a deleted user drops the token too, and then the new one is refused.
// That ends the login.
import { randomBytes } from "node:crypto";
import { type Etcd, EtcdError } from "../../../client/index.ts";
import { errors } from "../../../core/errors/index.ts";
import type { Cancel, Clock } from "../../../io/host/index.ts";
import { type ClusterAccess, connectWith } from "../../../connection/index.ts";
import { Downloads } from "../downloads.ts";
import { SignInNeeded } from "../failure.ts";
import { mayReadEverything } from "../reads/access.ts";

const loginMs = 12 * 3_600_000;
const loginsMax = 500;
const loginsPerUserMax = 16;

/**
 * The errors that count as a wrong password. etcd has a different error for a user without a
 * password, and passing that on would reveal that the user exists.
 */
const wrongPasswordTexts = [errors.authFailed(), errors.noPasswordUser(), errors.passwordTooLong()];

export const isWrongPassword = (error: unknown): boolean =>
  error instanceof EtcdError && wrongPasswordTexts.some(({ message }) => message === error.message);

export interface SharedLogin {
  /** The secret in the browser's cookie. */
  readonly id: string;
  readonly user: string;
  readonly etcd: Etcd;
  readonly downloads: Downloads;
  readonly cancelExpiry: Cancel;
}

export class Logins {
  readonly #access: ClusterAccess;
  readonly #clock: Clock;
  /** The oldest comes first. */
  readonly #byId = new Map<string, SharedLogin>();

  constructor(access: ClusterAccess, clock: Clock) {
    this.#access = access;
    this.#clock = clock;
  }

  /**
   * Creates a login for a password that etcd has accepted. A user with too many logins loses their
   * own oldest one.
   */
  add(user: string, password: string): SharedLogin {
    const own = [...this.#byId.values()].filter((each) => each.user === user);
    if (own.length >= loginsPerUserMax) this.end(own[0]!);
    if (this.#byId.size >= loginsMax)
      throw new Error(
        `The console has reached its limit of ${loginsMax} sessions. Try again later.`,
      );
    const login: SharedLogin = {
      id: randomBytes(32).toString("base64url"),
      user,
      etcd: connectWith({ ...this.#access, login: { username: user, password, token: "" } }),
      downloads: new Downloads(this.#clock),
      cancelExpiry: this.#clock.after(loginMs, () => this.end(login)),
    };
    this.#byId.set(login.id, login);
    return login;
  }

  get(id: string): SharedLogin | undefined {
    return this.#byId.get(id);
  }

  /** @throws SignInNeeded if the login has ended, or its password is no longer the user's. */
  async verify(login: SharedLogin): Promise<void> {
    try {
      // The result does not matter. The call succeeds only if the login's credentials are still
      // valid.
      await mayReadEverything(login.etcd);
    } catch (error) {
      if (isWrongPassword(error)) this.end(login);
      if (this.#byId.has(login.id)) throw error;
    }
    if (!this.#byId.has(login.id)) throw new SignInNeeded();
  }

  end(login: SharedLogin): void {
    this.#byId.delete(login.id);
    login.cancelExpiry();
    login.etcd.close();
  }

  endAll(): void {
    for (const login of this.#byId.values()) this.end(login);
  }
}
