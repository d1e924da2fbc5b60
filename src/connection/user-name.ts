import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import type { ClusterAccess } from "./cluster-access.ts";

/** The user that a connection acts as. It is empty without credentials, and for a token. */
export async function userNameOf({ login, tls }: ClusterAccess): Promise<string> {
  if (login.token) return "";
  if (login.username || !tls?.cert) return login.username;
  return /^CN=(.*)$/m.exec(new X509Certificate(await readFile(tls.cert)).subject)?.[1] ?? "";
}
