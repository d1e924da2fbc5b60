// Finds the secrets that an application stores among its settings, where its developers can read them.
import type { Etcd, Pair } from "../../client/index.ts";
import { isFolder } from "../../settings/index.ts";
import type { Application } from "../applications/index.ts";
import { looksSecret, noWriteOnlyRule } from "./secrecy.ts";
import { Secrets } from "./secrets.ts";

export interface ExposedSecret {
  readonly key: Uint8Array;
  readonly pair: Pair;
  readonly prefix: string;
  /** It is a secret in one of the environments. Otherwise it only may be a secret. */
  readonly isDeclared: boolean;
}

export async function secretsAmongSettings(
  etcd: Etcd,
  application: Application,
  { prefixes, at }: { readonly prefixes: readonly string[]; readonly at: number },
): Promise<ExposedSecret[]> {
  const secrets = new Secrets([application]);
  const found: ExposedSecret[] = [];
  for (const prefix of new Set(prefixes)) {
    for await (const pair of etcd.list({ prefix }, { revision: at })) {
      const { keyBytes: key, bytes: value } = pair;
      if (isFolder({ key, value })) continue;
      const isDeclared = secrets.isSecretAnywhere(key, value);
      const name = key.subarray(Buffer.byteLength(prefix));
      if (secrets.hides(key, value) || looksSecret(name, value, noWriteOnlyRule))
        found.push({ key, pair, prefix, isDeclared });
    }
  }
  return found;
}
