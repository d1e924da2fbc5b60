// Detects a token that was issued before a restore.
//
// etcd's simple token ends with a Raft index, and a member waits until it has reached that index
// before it checks the token. A restored member may take days to get there, so no call gets a
// response. clientv3 logs in again for each new stream. We do so only when calls are waiting and
// none is being served.
import type { Credentials } from "./credentials.ts";
import { type Cancel, type ClientHost, unref } from "./host.ts";
import { exponentialBackoffMs } from "./retry.ts";

/** A login costs the member a password hash, so a slow cluster must not get many. */
const backoff = { minMs: 4000, maxMs: 30_000 };

export interface TokenCheckDeps {
  readonly host: ClientHost;
  readonly credentials: Credentials;
  /** True while any call is waiting for its first response. */
  readonly isWaiting: () => boolean;
  /** Logs in again without waiting for a probe, because probes carry the token too. */
  readonly logIn: () => Promise<void>;
  /** Called when this token has turned out to be from a later history than the cluster's. */
  readonly onRolledBack: (token: string) => void;
}

/** The Raft index of a simple token. Undefined for any other. */
function indexOf(token = ""): number | undefined {
  const digits = /^[A-Za-z]+\.(\d+)$/.exec(token)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

export const isSimpleToken = (token: string | undefined): boolean => indexOf(token) !== undefined;

export class TokenCheck {
  readonly #deps: TokenCheckDeps;
  #cancel: Cancel | undefined;
  #logins = 0;
  #wasServed = false;
  #hasGivenUp = false;

  constructor(deps: TokenCheckDeps) {
    this.#deps = deps;
  }

  callBegan(): void {
    const { host, credentials } = this.#deps;
    if (this.#cancel !== undefined || !credentials.isFromLogin) return;
    if (indexOf(credentials.token) === undefined) return;
    const waitMs = exponentialBackoffMs(this.#logins, backoff, host.random);
    this.#cancel = host.after(waitMs, () => this.#check(), unref);
  }

  /** Records a response that a member gives only after it has checked the token. */
  served(): void {
    this.#wasServed = true;
    this.#hasGivenUp = false;
    this.#logins = 0;
  }

  /** Records a call that ended without a response. */
  gaveUp(): void {
    this.#hasGivenUp = true;
  }

  close(): void {
    this.#cancel?.();
  }

  #check(): void {
    const isWaiting = this.#deps.isWaiting();
    const isStuck = !this.#wasServed && (isWaiting || this.#hasGivenUp);
    this.#cancel = undefined;
    this.#wasServed = this.#hasGivenUp = false;
    // If the login fails, the token stays, and the calls report their own failures.
    if (isStuck) this.#logIn().catch(() => {});
    if (isWaiting) this.callBegan();
  }

  async #logIn(): Promise<void> {
    const { credentials, logIn, onRolledBack } = this.#deps;
    const { token = "" } = credentials;
    this.#logins++;
    await logIn();
    if ((indexOf(credentials.token) ?? 0) < (indexOf(token) ?? 0)) onRolledBack(token);
  }
}
