// The file in which `quorate login` keeps a person's tokens. An endpoint belongs to at most one login.
//
// Many providers rotate the refresh token, and end a login whose old one is used again. So a refresh
// reads the file again under a lock, and replaces it atomically. Readers need no lock.
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import * as v from "valibot";
import { errorText } from "../../base/index.ts";
import { after } from "../../io/timer/index.ts";
import { openProvider } from "./open-provider.ts";
import {
  currentToken,
  LoginEnded,
  type ProviderClient,
  passwordAdvice,
  ProviderOutage,
  type Tokens,
} from "./session.ts";

export interface StoredLogin {
  /** The only URLs to which the tokens are sent. */
  readonly endpoints: readonly string[];
  /** It outlasts the tokens, so that the next login notices if the cluster names another client. */
  readonly client: ProviderClient;
  readonly tokens: Tokens | null;
  /** Kept for loopback addresses, where a tunnel may lead to another cluster tomorrow. */
  readonly clusterId?: string | undefined;
}

const fileShape = v.array(
  v.object({
    endpoints: v.array(v.string()),
    client: v.object({
      issuer: v.string(),
      clientId: v.string(),
      clientSecret: v.string(),
      scopes: v.array(v.string()),
      nameClaim: v.string(),
    }),
    clusterId: v.optional(v.string()),
    tokens: v.nullable(
      v.object({ idToken: v.string(), refreshToken: v.string(), receivedMs: v.number() }),
    ),
  }),
);

/** Longer than a refresh, whose two requests have 10 s each. */
const lockWaitMsMax = 30_000;
const lockPollMs = 25;
/** Undefined on Windows, where the profile's own permissions protect the file. */
const userId = (): number | undefined => process.geteuid?.();

export class StoredLogins {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  /** Under sudo the home may be another user's, whose logins do not count. */
  all(): StoredLogin[] {
    const stats = statSync(this.#path, { throwIfNoEntry: false });
    if (stats === undefined || stats.uid !== (userId() ?? stats.uid)) return [];
    if (userId() !== undefined && (stats.mode & 0o077) !== 0)
      throw new Error(`${this.#path} is open to other users: restrict it with chmod 600`);
    const text = readFileSync(this.#path, "utf8");
    const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), fileShape), text);
    if (parsed.success) return parsed.output;
    throw new Error(`${this.#path} is damaged: delete it, and run quorate login again`);
  }

  /** Returns the login that covers all of these URLs. */
  find(endpoints: readonly string[]): StoredLogin | undefined {
    if (endpoints.length === 0) return undefined;
    return this.all().find((login) => endpoints.every((url) => login.endpoints.includes(url)));
  }

  /** Returns an ID token for these URLs. */
  async token(endpoints: readonly string[], doubted?: string): Promise<string> {
    try {
      const { tokens } = this.#signedIn(endpoints);
      return await currentToken(tokens, () => this.#refresh(endpoints, tokens), doubted);
    } catch (error) {
      if (error instanceof LoginEnded) throw new LoginEnded(`${error.message}; run quorate login`);
      throw error;
    }
  }

  save(login: StoredLogin): Promise<void> {
    return this.#locked(() => this.#write(login));
  }

  /** Deletes the tokens of each login that has one of these URLs. Returns the logins that had any. */
  forget(endpoints: readonly string[]): Promise<StoredLogin[]> {
    return this.#locked(async () => {
      const logins = this.all().filter(
        (login) => login.tokens !== null && login.endpoints.some((url) => endpoints.includes(url)),
      );
      for (const login of logins) await this.#write({ ...login, tokens: null });
      return logins;
    });
  }

  #signedIn(endpoints: readonly string[]): StoredLogin & { readonly tokens: Tokens } {
    const login = this.find(endpoints);
    if (!login?.tokens) throw new LoginEnded("you are not signed in to these endpoints");
    return { ...login, tokens: login.tokens };
  }

  #refresh(endpoints: readonly string[], seen: Tokens): Promise<Tokens> {
    return this.#locked(async () => {
      const login = this.#signedIn(endpoints);
      if (login.tokens.receivedMs !== seen.receivedMs) return login.tokens;
      const tokens = await openProvider(login.client)
        .then((provider) => provider.refresh(login.tokens))
        .catch(async (error: unknown) => {
          if (!(error instanceof LoginEnded))
            throw new ProviderOutage(errorText(error), passwordAdvice);
          await this.#write({ ...login, tokens: null });
          throw error;
        });
      await this.#write({ ...login, tokens });
      return tokens;
    });
  }

  /** The new file is synced before it gets its name, so a crash leaves one whole version. */
  async #write(login: StoredLogin): Promise<void> {
    const { nodeDisk } = await import("../../io/host/node/index.ts");
    const others = this.all()
      .map((other) => ({
        ...other,
        endpoints: other.endpoints.filter((url) => !login.endpoints.includes(url)),
      }))
      .filter(({ endpoints }) => endpoints.length > 0);
    const temporary = `${this.#path}.new`;
    nodeDisk.rmtree(temporary);
    const text = JSON.stringify([...others, login], undefined, 2);
    writeFileSync(temporary, text, { flag: "wx", mode: 0o600, flush: true });
    nodeDisk.rename(temporary, this.#path);
    nodeDisk.syncDirectoryNow(dirname(this.#path));
  }

  /** The lock is the kernel's, so a process that is killed leaves none behind. */
  async #locked<Result>(work: () => Promise<Result>): Promise<Result> {
    const { nodeDisk } = await import("../../io/host/node/index.ts");
    const directory = dirname(this.#path);
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const { uid } = statSync(directory);
    if (uid !== (userId() ?? uid)) throw new Error(`${directory} belongs to another user`);
    const lockPath = `${this.#path}.lock`;
    writeFileSync(lockPath, "", { flag: "a", mode: 0o600 });
    for (let waitedMs = 0; waitedMs < lockWaitMsMax; waitedMs += lockPollMs) {
      const lock = nodeDisk.tryLock(lockPath);
      if (lock !== undefined) return work().finally(() => lock.release());
      await new Promise<void>((resolve) => void after(lockPollMs, resolve));
    }
    throw new Error(`another process has locked ${lockPath} for ${lockWaitMsMax / 1000} s`);
  }
}
