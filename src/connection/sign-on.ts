// What a person's sign-in asks of the cluster, in a terminal and in the console.
import { errorText, isPrivateEndpoint, OperationError, parseEndpoint } from "../base/index.ts";
import { type ClusterAccess, connectWith } from "./cluster-access.ts";
import type { ProviderClient, Tokens } from "./tokens/index.ts";

const withToken = (access: ClusterAccess, token: ClusterAccess["login"]["token"]) =>
  connectWith({ ...access, login: { username: "", password: "", token } });

/**
 * Returns the providers with which people sign in.
 * @throws if somebody on the network could forge the list, or read the tokens later.
 */
export async function loginClientsOf(access: ClusterAccess): Promise<ProviderClient[]> {
  await using etcd = withToken(access, "");
  const clients = (await etcd.auth.providers()).flatMap(({ issuer, nameClaim, login }) =>
    login === undefined ? [] : [{ issuer, nameClaim, ...login }],
  );
  const { endpoints, tls } = access;
  const isPrivate = endpoints.every((url) =>
    isPrivateEndpoint(parseEndpoint(url), tls !== undefined),
  );
  if (clients.length > 0 && (!isPrivate || tls?.skipsVerification === true))
    throw new OperationError(
      "single sign-on needs endpoints with verified TLS, or on this machine",
    );
  // A client may appear several times, with different requirements for its tokens.
  return [...new Map(clients.map((one) => [`${one.issuer} ${one.clientId}`, one])).values()];
}

/** @throws with the member's reason, if it refuses the token. */
export async function userOfTokens(access: ClusterAccess, { idToken }: Tokens): Promise<string> {
  await using etcd = withToken(access, () => Promise.resolve(idToken));
  const user = await etcd.auth.whoAmI().catch((cause: unknown) => {
    const missing = /: there is no user (".*")$/.exec(errorText(cause))?.[1];
    if (missing === undefined) throw cause;
    throw new OperationError(
      `the provider has signed you in, but the cluster has no user ${missing}. ` +
        "Ask an administrator to add that user, for example with `quorate app grant`",
      { cause },
    );
  });
  if (user === "") throw new OperationError("authentication is off, so nobody needs to sign in");
  return user;
}
