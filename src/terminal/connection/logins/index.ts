// programs/etcdctl/cluster/logins: finds the login of `quorate login` for a command. It is loaded only if
// the user has such logins.
import { readFileSync } from "node:fs";
import { errorText, httpUrlOf, id64Hex, parseEndpoint } from "../../../base/index.ts";
import { type CallError, connectionFailureOf, methods, Wire } from "../../../client/wire/index.ts";
import { commonNameOf } from "../../../connection/index.ts";
import {
  LoginEnded,
  type StoredLogin,
  StoredLogins,
  type TokenSource,
} from "../../../connection/tokens/index.ts";
import { Code } from "../../../core/errors/index.ts";
import { ExitError } from "../../../io/command-line/index.ts";
import { type TlsFiles, tlsOf } from "../tls-settings.ts";

const clusterIdMsMax = 2000;

interface Cluster {
  readonly endpoints: readonly string[];
  readonly tls: TlsFiles | undefined;
}

/** The endpoints in the form in which logins are stored. */
export const urlsOf = ({ endpoints, tls }: Cluster): string[] =>
  endpoints.map((text) => httpUrlOf(parseEndpoint(text), tls !== undefined));

/** Says why a person's login is not used with these TLS settings, if it is not. */
export function whyLoginIsUnused({ tls }: Cluster): string | undefined {
  if (tls?.skipsVerification === true)
    return "--insecure-skip-tls-verify would give its tokens to any server";
  const name = tls?.cert ? commonNameOf(readFileSync(tls.cert)) : "";
  return name === "" ? undefined : `--cert already makes you the user "${name}"`;
}

/** Asks without a token. Go's etcd does not know the question, and has the ID "". */
export async function clusterIdOf({ endpoints, tls }: Cluster, timeoutMs: number): Promise<string> {
  const wire = new Wire({ endpoints, tls: tls && tlsOf(tls) });
  try {
    const { header } = await wire.call(methods.signOnProviders, {}, { timeoutMs });
    return id64Hex(header!.clusterId);
  } catch (error) {
    if ((error as CallError).code === Code.Unimplemented) return "";
    throw new Error(connectionFailureOf(error) ?? errorText(error), { cause: error });
  } finally {
    wire.close();
  }
}

function usableLogin(logins: StoredLogins, cluster: Cluster): StoredLogin | undefined {
  try {
    const login = logins.find(urlsOf(cluster));
    return login?.tokens && whyLoginIsUnused(cluster) === undefined ? login : undefined;
  } catch (error) {
    throw new ExitError(128, errorText(error));
  }
}

/** Returns the token function, or "" if the command has no such login. */
export async function storedTokenOf(path: string, cluster: Cluster): Promise<string | TokenSource> {
  const logins = new StoredLogins(path);
  const login = usableLogin(logins, cluster);
  if (login === undefined) return "";
  const { clusterId } = login;
  const isOwnCluster = async (): Promise<boolean> =>
    clusterId === undefined || clusterId === (await clusterIdOf(cluster, clusterIdMsMax));
  // Some commands work while the cluster is down. Its ID is then checked before the first token.
  let isOwn = await isOwnCluster().catch(() => undefined);
  if (isOwn === false) return "";
  return async (doubted) => {
    isOwn ||= await isOwnCluster();
    if (!isOwn) throw new LoginEnded("your login is for another cluster; run quorate login");
    return await logins.token(urlsOf(cluster), doubted);
  };
}
