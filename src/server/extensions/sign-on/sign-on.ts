// Follows the providers' file, and connects its providers to their keys and to the member.
import { createHash } from "node:crypto";
import { dirname, resolve } from "node:path";
import { errorText } from "../../../base/index.ts";
import { makeSignOnProvider } from "../../../core/proto/index.ts";
import {
  type Cancel,
  type Clock,
  type Disk,
  every,
  type Log,
  type ReadSettings,
  readSettingsNow,
} from "../../../io/host/index.ts";
import { parseProvidersFile, type Provider } from "../../../io/providers-file/index.ts";
import type { EtcdMember, ProviderTokens } from "../../member/index.ts";
import type { KeySource } from "./fetch-keys.ts";
import { type KeySet, ProviderKeys } from "./provider-keys.ts";
import { StoredKeys } from "./stored-keys.ts";
import { TokenGate } from "./token-gate.ts";
import { TokenVerifier } from "./token-verifier.ts";

const tickMs = 2000;

export interface SignOnDeps {
  readonly clock: Clock;
  readonly disk: Disk;
  readonly settings: { readonly read: ReadSettings; release(): void };
  readonly log: Log;
  /** The time by which tokens expire. */
  readonly wallMs: () => number;
  /** The providers' file. */
  readonly path: string;
  /** Where the providers' keys are kept across restarts. */
  readonly keysPath: string;
}

export class SignOn {
  readonly tokens: ProviderTokens;
  readonly gate: TokenGate;
  readonly #deps: SignOnDeps;
  readonly #verifier: TokenVerifier;
  readonly #stored: StoredKeys;
  #text: string;
  #listed: readonly Provider[];
  #fileProblem = "";
  #providers = new Map<Provider, ProviderKeys>();
  /** Entries with the same source share their keys, which also outlive a change of the file. */
  #keysBySource = new Map<string, ProviderKeys>();
  /** The usable keys at the last review of the tokens. */
  #reviewedKeys = "";
  #member: EtcdMember | undefined;
  #stopTicks: Cancel | undefined;
  #isClosed = false;

  /** Only reads the file, so that a mistake stops a start early. @throws the mistake, with its line */
  constructor(deps: SignOnDeps) {
    const { disk, wallMs } = deps;
    this.#deps = deps;
    this.#text = readSettingsNow(disk, deps.path);
    this.#listed = parseProvidersFile(this.#text);
    this.#stored = new StoredKeys(disk, deps.keysPath, deps.log);
    const member = (): EtcdMember => this.#member!;
    const verifier = new TokenVerifier({
      wallMs,
      auth: () => member().auth,
      providers: () => this.#providers,
    });
    this.#verifier = verifier;
    this.gate = new TokenGate({ verifier, member, wallMs });
    this.tokens = {
      userOf: (token) => verifier.userOf(token),
      verify: (token, caller) => verifier.verify(token, caller),
      describe: () => this.#describe(),
    };
  }

  /** Begins to fetch keys, and does not wait for them. */
  start(member: EtcdMember): void {
    this.#member = member;
    this.#apply();
    this.#stopTicks = every(this.#deps.clock, tickMs, () => {
      void this.#reload();
      this.#reviewIfKeysChanged();
      this.gate.checkStreams();
      this.#verifier.forgetExpired();
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#stopTicks?.();
    for (const keys of this.#keysBySource.values()) keys.close();
    this.#deps.settings.release();
  }

  async #reload(): Promise<void> {
    const { settings, path, log } = this.#deps;
    try {
      const text = await settings.read(path);
      if (this.#isClosed) return;
      const isChanged = text !== this.#text;
      if (isChanged) this.#listed = parseProvidersFile(text);
      this.#text = text;
      this.#fileProblem = "";
      if (!isChanged) return;
    } catch (error) {
      if (this.#fileProblem !== errorText(error) && !this.#isClosed) {
        log.warn("failed to reload the providers; keeping the old ones", { path, error });
      }
      this.#fileProblem = errorText(error);
      return;
    }
    this.#apply();
  }

  #apply(): void {
    const { path, log } = this.#deps;
    const before = this.#keysBySource;
    const deps = { ...this.#deps, onFetched: () => this.#onFetched() };
    this.#keysBySource = new Map();
    this.#providers = new Map();
    for (const provider of this.#listed) {
      const source = sourceOf(provider, dirname(path));
      const id = JSON.stringify(source);
      const keys =
        this.#keysBySource.get(id) ??
        before.get(id) ??
        new ProviderKeys(source, this.#stored.get(id), deps);
      this.#keysBySource.set(id, keys);
      this.#providers.set(provider, keys);
    }
    for (const [id, keys] of before) if (!this.#keysBySource.has(id)) keys.close();
    log.info("applied the providers", { path, issuers: this.#listed.map(({ issuer }) => issuer) });
    this.#review();
  }

  #onFetched(): void {
    const sets = new Map<string, KeySet>();
    for (const [id, { last }] of this.#keysBySource) if (last !== undefined) sets.set(id, last);
    this.#reviewIfKeysChanged();
    this.#stored.store(sets);
  }

  #reviewIfKeysChanged(): void {
    const keys = JSON.stringify([...this.#keysBySource.values()].map(({ usable }) => usable));
    if (keys === this.#reviewedKeys) return;
    this.#reviewedKeys = keys;
    this.#review();
  }

  #review(): void {
    this.#verifier.review();
    this.gate.checkStreams();
  }

  #describe(): ReturnType<ProviderTokens["describe"]> {
    const providers = [...this.#providers].map(([{ issuer, audiences, name, login }, keys]) =>
      makeSignOnProvider({
        issuer,
        audiences,
        nameClaim: name.claim,
        namePrefix: name.prefix,
        login: login && {
          clientId: login.clientId,
          scopes: login.scopes,
          clientSecret: login.publicClientSecret ?? "",
        },
        keyCount: keys.usable.length,
        keysProblem: keys.problem,
        clock: keys.aheadMs === undefined ? undefined : { aheadMs: keys.aheadMs },
      }),
    );
    return { providers, digest: digestOf(this.#listed) };
  }
}

function sourceOf(provider: Provider, directory: string): KeySource {
  const absolute = (path: string | undefined): string | undefined =>
    path && resolve(directory, path);
  return {
    issuer: provider.issuer,
    discoveryUrl: provider.discoveryUrl,
    caFile: absolute(provider.caFile),
    tokenFile: absolute(provider.tokenFile),
    keysFile: absolute(provider.keysFile),
  };
}

/** Ignores comments, order, and how a member reaches the keys, which may differ between machines. */
function digestOf(providers: readonly Provider[]): string {
  const entries = providers.map(({ issuer, audiences, name, require, login, maxLifetime }) => {
    const required = Object.entries(require).map((entry) => JSON.stringify(entry));
    return JSON.stringify([
      issuer,
      audiences.toSorted(),
      name,
      required.toSorted(),
      login,
      maxLifetime,
    ]);
  });
  return createHash("sha256").update(entries.toSorted().join("\n")).digest("hex").slice(0, 16);
}
