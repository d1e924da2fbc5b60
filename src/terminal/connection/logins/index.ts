// programs/etcdctl/cluster/logins: finds the login of `quorate login` for a command. It is loaded only if
// the user has such logins.
import { readFileSync } from "node:fs";
import { errorText, httpUrlOf, parseEndpoint } from "../../../base/index.ts";
import { commonNameOf } from "../../../connection/index.ts";
import { StoredLogins } from "../../../connection/tokens/index.ts";
import { ExitError } from "../../../io/command-line/index.ts";
import type { TlsFiles } from "../tls-settings.ts";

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

/** Returns the token function, or "" if the command has no such login. */
export function storedTokenOf(path: string, cluster: Cluster): string | (() => Promise<string>) {
  const logins = new StoredLogins(path);
  const urls = urlsOf(cluster);
  try {
    if (!logins.find(urls)?.tokens || whyLoginIsUnused(cluster) !== undefined) return "";
  } catch (error) {
    throw new ExitError(128, errorText(error));
  }
  return () => logins.token(urls);
}
