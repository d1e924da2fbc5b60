// quorate login, logout and token.
import {
  errorText,
  escapeForTerminal,
  isLoopbackHost,
  parseLoopbackAddress,
} from "../../../base/index.ts";
import { EtcdError } from "../../../client/index.ts";
import { loginClientsOf, userOfTokens } from "../../../connection/index.ts";
import {
  loginsPathOf,
  openProvider,
  type ProviderClient,
  type StoredLogin,
  StoredLogins,
} from "../../../connection/tokens/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { hintFor, readSettings, type Settings } from "../../../terminal/connection/index.ts";
import {
  clusterIdOf,
  urlsOf,
  whyLoginIsUnused,
} from "../../../terminal/connection/logins/index.ts";
import { askToContinue } from "../../../terminal/printing/index.ts";
import { signInWithBrowser } from "./browser-sign-in.ts";

interface Target {
  readonly settings: Settings;
  readonly urls: readonly string[];
  readonly logins: StoredLogins;
}

/** Errors quote the provider and the cluster, so they are escaped. */
const withLogins =
  (work: (call: Call, target: Target) => Promise<void>) =>
  async (call: Call): Promise<void> => {
    const settings = await readSettings(call, { usesStoredLogin: false });
    const path = loginsPathOf(call.environment);
    if (path === undefined) throw new ExitError(1, "set HOME, below which logins are stored");
    try {
      await work(call, { settings, urls: urlsOf(settings), logins: new StoredLogins(path) });
    } catch (error) {
      if (error instanceof ExitError) throw error;
      const hint = error instanceof EtcdError ? hintFor(call, error) : undefined;
      throw new ExitError(1, escapeForTerminal(errorText(error)), hint);
    }
  };

const nameOf = ({ issuer, clientId }: ProviderClient): string =>
  escapeForTerminal(`${issuer}, as the client ${clientId}`);

function chosenClient({ flags }: Call, offered: readonly ProviderClient[]): ProviderClient {
  if (offered.length === 0)
    throw new ExitError(
      1,
      "this cluster has no provider with which people sign in",
      "if only some members have the providers' file, `quorate doctor` names the others",
    );
  const wanted = flags.string("provider");
  const found = offered.filter(({ issuer, clientId }) => ["", issuer, clientId].includes(wanted));
  if (found.length === 1) return found[0]!;
  const list = offered.map((client) => `\n  ${nameOf(client)}`).join("");
  throw new ExitError(128, `pass --provider with the issuer or the client of one of these:${list}`);
}

/**
 * A token works at every cluster that has its client. So a cluster that names another one's client
 * could collect tokens for it, and the user must confirm such a choice.
 */
function doubtOf(
  { client, endpoints: urls, clusterId }: Omit<StoredLogin, "tokens">,
  pinned: readonly StoredLogin[],
): string | undefined {
  const isSame = (login: StoredLogin): boolean =>
    login.client.issuer === client.issuer && login.client.clientId === client.clientId;
  const earlier = pinned.filter(({ endpoints }) => endpoints.some((url) => urls.includes(url)));
  const changed = earlier.find((login) => !isSame(login));
  if (changed !== undefined) return `Until now, these endpoints used ${nameOf(changed.client)}.`;
  if (
    earlier.some((login) => clusterId !== undefined && (login.clusterId ?? clusterId) !== clusterId)
  )
    return "These endpoints now lead to a cluster with another ID. Continue only if yours was restored.";
  const known = pinned.filter(isSame).flatMap(({ endpoints }) => endpoints);
  const added = urls.filter((url) => !known.includes(url));
  if (known.length === 0 || added.length === 0) return undefined;
  return `You use this client for ${known.join(",")}. Continue only if ${added.join(",")} is the same cluster.`;
}

export const login = withLogins(async (call, { settings, urls, logins }) => {
  const address = parseLoopbackAddress(call.flags.string("listen"));
  if (address === undefined)
    throw new ExitError(128, "--listen must be a loopback address such as 127.0.0.1:8250");
  const hasOwn = settings.login.username !== "" || settings.login.token !== "";
  const conflict = hasOwn ? "a user or a token is already set" : whyLoginIsUnused(settings);
  if (conflict !== undefined)
    throw new ExitError(128, `commands would not use this login, because ${conflict}`);
  const client = chosenClient(call, await loginClientsOf(settings));
  call.out(`Signing in to ${urls.join(",")} with ${nameOf(client)}.\n`);
  const isLocal = urls.some((url) => URL.canParse(url) && isLoopbackHost(new URL(url).hostname));
  const clusterId = isLocal ? await clusterIdOf(settings, settings.commandTimeoutMs) : undefined;
  const target = { endpoints: urls, client, clusterId };
  const doubt = doubtOf(target, logins.all());
  if (doubt !== undefined) call.out(`${doubt}\n`);
  if (doubt !== undefined && !call.flags.bool("yes")) await askToContinue(call);
  const tokens = await signInWithBrowser(call, await openProvider(client), address);
  const user = await userOfTokens(settings, tokens);
  await logins.save({ ...target, tokens });
  call.out(`Signed in as ${escapeForTerminal(user)}.\n`);
  if (tokens.refreshToken === "")
    call.err("The provider gave no refresh token, so this login expires with its first token.\n");
});

/** The tokens are deleted first, so that they are gone even while the provider is down. */
export const logout = withLogins(async (call, { urls, logins }) => {
  const forgotten = await logins.forget(urls);
  const others = logins
    .all()
    .filter(({ tokens }) => tokens !== null)
    .map(
      ({ endpoints }) => `\n  quorate logout --endpoints ${escapeForTerminal(endpoints.join(","))}`,
    )
    .join("");
  const remaining = `You are still signed in to other endpoints. To end those logins, run:${others}`;
  if (forgotten.length === 0 && others !== "")
    throw new ExitError(1, `you have no login to ${urls.join(",")}. ${remaining}`);
  call.out(
    forgotten.length === 0 ? "You are not signed in to these endpoints.\n" : "Signed out.\n",
  );
  if (others !== "") call.out(`${remaining}\n`);
  for (const { client, tokens } of forgotten) {
    if (!tokens?.refreshToken) continue;
    try {
      if (!(await (await openProvider(client)).revoke(tokens)))
        call.err("The provider cannot revoke tokens, so they were only deleted here.\n");
    } catch (error) {
      throw new Error(`the tokens were deleted, but not revoked: ${errorText(error)}`, {
        cause: error,
      });
    }
  }
});

export const token = withLogins(async (call, { urls, logins }) =>
  call.out(`${await logins.token(urls)}\n`),
);
