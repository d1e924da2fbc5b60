// Handles the requests that carry a password. The password is hashed or verified before anything is
// proposed, so that it never reaches the Raft log (v3_server.go: Authenticate, UserAdd,
// UserChangePassword).
import { encodeUtf8 } from "../../base/index.ts";
import { type AuthInfo, type AuthStore, encodeBase64, tokenPrefix } from "../../core/auth/index.ts";
import { EtcdError, errors } from "../../core/errors/index.ts";
import {
  type AuthenticateRequest,
  type AuthUserAddRequest,
  type AuthUserChangePasswordRequest,
  encodeAuthUserAddRequest,
  encodeAuthUserChangePasswordRequest,
  encodeInternalAuthenticateRequest,
  makeInternalAuthenticateRequest,
} from "../../core/proto/index.ts";
import type { Clock, Log, Random } from "../../io/host/index.ts";
import type { Credentials } from "./credentials.ts";
import type { Owner } from "./turn/owner.ts";
import type { RaftLoop, Settled } from "./turn/raft-loop.ts";

export interface AuthenticatorDeps {
  readonly auth: AuthStore;
  readonly loop: RaftLoop;
  readonly credentials: Credentials;
  readonly clock: Clock;
  readonly log: Log;
}

/** Receives the result of applying the entry, or an error that occurred before it was proposed. */
type Settle = (outcome: Settled | Error) => void;

/** bcrypt ignores any further bytes, so Go rejects a longer password. */
const passwordBytesMax = 72;

export class Authenticator {
  readonly #deps: AuthenticatorDeps;
  readonly #random: Random;

  constructor(deps: AuthenticatorDeps, random: Random) {
    this.#deps = deps;
    this.#random = random;
  }

  /** How many passwords can be checked at the same time. */
  get threads(): number {
    return this.#deps.credentials.passwords.threads ?? 1;
  }

  /**
   * Checks the password, and then proposes the token so that all members know it. The caller must
   * have waited for a read index. `checked` is called once, when the first password check has
   * finished.
   */
  logIn(
    owner: Owner,
    request: AuthenticateRequest,
    settle: Settle,
    checked: () => void = () => {},
  ): void {
    const { loop, clock } = this.#deps;
    this.#attempt(owner, request, clock.nowMs() + loop.settings.requestTimeoutMs, settle, checked);
  }

  /**
   * Checks a user's password without logging in. Calls `done` with an error if the check cannot be
   * made.
   */
  hasPassword(name: string, password: string, done: (matches: boolean | Error) => void): void {
    const { auth, credentials } = this.#deps;
    const stored = auth.passwordOf(name);
    credentials.passwords.verify(
      password,
      stored?.isGiven === true ? stored.hash : undefined,
      done,
    );
  }

  #attempt(
    owner: Owner,
    request: AuthenticateRequest,
    untilMs: number,
    settle: Settle,
    checked?: () => void,
  ): void {
    const { auth, credentials, log } = this.#deps;
    if (!auth.isEnabled) {
      checked?.();
      return settle(errors.authNotEnabled());
    }
    const { name } = request;
    const { revision } = auth;
    const stored = auth.passwordOf(name);
    // Verify even for an unknown or passwordless user, so that the timing does not reveal who
    // exists.
    const hash = stored?.isGiven === true ? stored.hash : undefined;
    credentials.passwords.verify(request.password, hash, (matches) => {
      checked?.();
      const refusal =
        matches === true ? undefined : this.#refusalOf(name, stored?.isGiven !== false, matches);
      if (refusal === undefined) return this.#propose(owner, request, revision, untilMs, settle);
      log.warn("invalid authentication was requested", { user: name, error: refusal });
      settle(refusal);
    });
  }

  #refusalOf(name: string, hasPassword: boolean, result: boolean | Error): Error {
    if (result instanceof Error) return result;
    if (!hasPassword) return errors.noPasswordUser();
    const known = this.#deps.auth.passwordOf(name) !== undefined;
    if (known) this.#deps.log.info("invalid password", { "user-name": name });
    return errors.authFailed();
  }

  #propose(
    owner: Owner,
    request: AuthenticateRequest,
    checkedRevision: number,
    untilMs: number,
    settle: Settle,
  ): void {
    const { auth, loop, clock, log } = this.#deps;
    const { name } = request;
    const fill = (target: Uint8Array): void => this.#random.fill(target);
    const simpleToken = auth.tokens.wantsPrefix ? tokenPrefix(fill) : "";
    const entry = makeInternalAuthenticateRequest({ name, simpleToken });
    loop.propose(owner, "authenticate", encodeInternalAuthenticateRequest(entry), (outcome) => {
      if (outcome instanceof EtcdError || checkedRevision === auth.revision) return settle(outcome);
      // The password may have been changed between the check and the entry.
      log.info("revision when password checked became stale; retrying");
      if (clock.nowMs() >= untilMs) return settle(errors.timeout());
      this.#attempt(owner, request, untilMs, settle);
    });
  }

  /** Call this before other checks, because etcd hashes first. @throws passwordTooLong */
  checkLength(password: string): void {
    if (encodeUtf8(password).length > passwordBytesMax) throw errors.passwordTooLong();
  }

  addUser(
    owner: Owner,
    request: AuthUserAddRequest,
    info: AuthInfo | undefined,
    settle: Settle,
  ): void {
    const propose = (hashedPassword: string): void => {
      // The plain password must never reach the log.
      const hashed = { ...request, password: "", hashedPassword };
      this.#deps.loop.propose(owner, "authUserAdd", encodeAuthUserAddRequest(hashed), settle, info);
    };
    if (request.options?.noPassword) return propose("");
    this.#hash(request.password, info, settle, propose);
  }

  changePassword(
    owner: Owner,
    request: AuthUserChangePasswordRequest,
    info: AuthInfo | undefined,
    settle: Settle,
  ): void {
    const propose = (hashedPassword: string): void => {
      const hashed = { ...request, password: "", hashedPassword };
      const bytes = encodeAuthUserChangePasswordRequest(hashed);
      this.#deps.loop.propose(owner, "authUserChangePassword", bytes, settle, info);
    };
    // An empty password is not hashed. The request's own hash is used, and an empty one never
    // matches.
    if (request.password === "") return propose(request.hashedPassword);
    this.#hash(request.password, info, settle, propose);
  }

  /** Hashes a password. An unauthorized caller is rejected first, because hashing is expensive. */
  #hash(
    password: string,
    info: AuthInfo | undefined,
    settle: Settle,
    propose: (hashedPassword: string) => void,
  ): void {
    const { auth, credentials } = this.#deps;
    const refusal = auth.adminRefusal(info);
    if (refusal !== undefined) return settle(refusal);
    credentials.passwords.hash(password, (hash) => {
      if (hash instanceof Error) settle(hash);
      else propose(encodeBase64(hash));
    });
  }
}
