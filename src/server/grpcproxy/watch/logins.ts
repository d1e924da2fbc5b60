import { Lru } from "../lru.ts";
import { credentialsOf, type Metadata } from "../upstream.ts";

const limits = { entriesMax: 100_000, bytesMax: 16 * 1024 * 1024 };

/** The users of the tokens that members have issued through this proxy. */
export class Logins {
  readonly #users = new Lru<string>(limits);

  add(token: string, user: string): void {
    this.#users.set(credentialsOf({ token: [token] }), user, user.length);
  }

  /** Equal for two calls only if a member takes them for the same user. */
  callerOf(metadata: Metadata): string {
    const credentials = credentialsOf(metadata);
    const user = this.#users.peek(credentials);
    return JSON.stringify(user === undefined ? { credentials } : { user });
  }
}
