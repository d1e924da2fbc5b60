// A setting that has moved to the prefix for secrets leaves its value in the history of its earlier key.
import { type Etcd, isPermissionDenied } from "../../client/index.ts";
import { type Application, settingNameOf, type WriteOnlyRule } from "../applications/index.ts";
import { mayHideKeys, type Permissions } from "../history/index.ts";

async function keyNamesBelow(etcd: Etcd, prefix: string): Promise<string[]> {
  const names: string[] = [];
  try {
    for await (const { key } of etcd.list({ prefix }, { keysOnly: true }))
      names.push(key.slice(prefix.length));
  } catch (error) {
    // The roles behind a token are not known in advance.
    if (!isPermissionDenied(error)) throw error;
  }
  return names;
}

/** The rule is true for a key among an environment's settings whose name is one of its readable secrets. */
export async function readMovedRule(
  etcd: Etcd,
  applications: readonly Application[],
  permissions: Permissions | undefined,
): Promise<WriteOnlyRule> {
  const tests: ((key: string) => boolean)[] = [];
  for (const { definition } of applications)
    for (const { prefixes, secrets } of definition.environments) {
      if (secrets === undefined || mayHideKeys({ prefix: secrets }, permissions)) continue;
      const keyNames = await keyNamesBelow(etcd, secrets);
      const names = new Set(keyNames.map((keyName) => settingNameOf(definition, keyName)));
      if (names.size === 0) continue;
      for (const prefix of prefixes)
        tests.push(
          (key) =>
            key.startsWith(prefix) &&
            names.has(settingNameOf(definition, key.slice(prefix.length))),
        );
    }
  return (key) => {
    const text = Buffer.from(key).toString();
    return tests.some((test) => test(text));
  };
}
